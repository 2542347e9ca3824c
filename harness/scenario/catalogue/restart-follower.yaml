about: A follower is killed, and catches up from the log
needs: [minority-down]
steps:
  - writes: 3
  - kill: follower
  - writes: 5
  - start
  - await: ready
  - read: everywhere
  - writes: 2
