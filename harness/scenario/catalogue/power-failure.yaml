about: All nodes lose power while clients work, and again after they have recovered
needs: [power-failures]
steps:
  - repeat: 2
    steps: [load, writes: 5, restart: all, load: off, read: {expect: any}, writes: 1]
  - await: ready
  - read: everywhere
