about: All nodes are killed just after the first write
steps:
  - writes: 1
  - restart: all
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 2
  - await: ready
  - read: everywhere
