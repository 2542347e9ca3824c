about: Many clients work on the same few keys as fast as they can
concurrency: 12
threads-per-key: 12
rate: 500
key-count: 4
max-writes-per-key: 8
steps:
  - load
  - await: 4s
  - load: off
  - read: everywhere
