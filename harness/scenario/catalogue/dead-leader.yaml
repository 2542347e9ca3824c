about: The leader is killed while clients work, and its successor is asked as soon as it is elected
needs: [minority-down]
steps:
  - load
  - writes: 5
  - kill: leader
  - load: off
  - await: new-leader
  - read: {via: leader}
  - writes: 3
  - start
  - await: ready
  - read: everywhere
