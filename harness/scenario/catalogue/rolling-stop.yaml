about: A follower and then the leader are shut down and started again
needs: [minority-down]
steps:
  - writes: 3
  - stop: follower
  - writes: 2
  - start
  - await: ready
  - stop: leader
  - writes: 2
  - start
  - await: ready
  - read: everywhere
