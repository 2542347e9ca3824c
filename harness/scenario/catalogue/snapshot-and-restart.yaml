about: Nodes start from a snapshot and the log after it
steps:
  - await: snapshot
  - writes: 3
  - restart: all
  - writes: 2
  - await: ready
  - read: everywhere
