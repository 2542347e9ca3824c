about: Many clients work on the same fresh keys as fast as they can
concurrency: 12
threads-per-key: 12
rate: 1000
key-count: 4
max-writes-per-key: 8
steps:
  - load
  - await: 1500ms
  - load: off
  - read: everywhere
