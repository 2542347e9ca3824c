about: All nodes are killed at once while clients work
steps:
  - load
  - writes: 5
  - kill: all
  - load: off
  - start
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 3
  - await: ready
  - read: everywhere
