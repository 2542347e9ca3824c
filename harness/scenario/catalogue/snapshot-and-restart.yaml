about: Nodes start from a snapshot and the log after it
steps:
  - await: snapshot
  - writes: 3
  - restart: all
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 2
  - await: ready
  - read: everywhere
