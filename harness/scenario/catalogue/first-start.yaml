about: All nodes are killed just after the first write
steps:
  - writes: 1
  - restart: all
  - writes: 2
  - await: ready
  - read: everywhere
