about: All nodes are shut down, and started again
steps:
  - writes: 5
  - stop: all
  - start
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 2
  - await: ready
  - read: everywhere
