about: All nodes are shut down, and started again
steps:
  - writes: 5
  - stop: all
  - start
  - writes: 2
  - await: ready
  - read: everywhere
