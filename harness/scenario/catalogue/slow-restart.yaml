about: All nodes restart on slow disks, and are asked for their data while they still recover
steps:
  - writes: 5
  - slow-disk: {nodes: all, fault: 500}
  - restart: all
  - await: {ready, within: 20s, expect: any}
  - read: everywhere
  - heal
  - read: {expect: any}
  - writes: 1
