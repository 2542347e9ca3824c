about: Entries reach a follower after later ones, and it then stands for election
situation: overtaken-request
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {old: leader, late: follower}
  - hold: {message: entries, to: late, count: 1}
  - writes: 3
  - await: 10ms
  - pause: old
  - allow
  - await: 20ms
  - stand: {nodes: late, within: 5s}
  - heal
  - writes: 2
  - read: everywhere
