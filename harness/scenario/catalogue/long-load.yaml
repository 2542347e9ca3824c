about: Clients write long enough for new log files and compactions, and then all nodes restart
ops-per-key: 100
steps:
  - writes: 50
  - writes: 100
  - writes: 100
  - writes: 250
  - writes: 250
  - writes: 300
  - restart: all
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 2
  - await: ready
  - read: everywhere
