# This is invalid with --bug commit-old-term.
about: Figure 8 of the Raft paper. An entry of an old term is on a majority, and is still overwritten
steps:
  - write: 1
  - name: {first: leader}
  - isolate: first
  - write: {value: 2, via: first}
  - name: {second: leader}
  - isolate: second
  - write: {value: 3, via: second}
  - heal: first
  - await: new-leader
  - await: 500ms
  - read
  - partition: [leader]
  - await: new-leader
  - await: 500ms
  - read
