# With --bug commit-old-term this is invalid. Clients reach only one node at a time, since they
# would otherwise send their write to the next leader.
about: Figure 8 of the Raft paper. An entry of an old term is on a majority, and is still overwritten
steps:
  - write: 1
  - name: {first: leader, rest: others}
  - isolate: first
  - cut: [clients, rest]
  - write: {value: 2, via: first}
  - name: {second: leader, third: follower except first}
  - partition: [first, second, third]
  - write: {value: 3, via: second}
  - connect: [first, third]
  - read
  - partition: [first]
  - read
