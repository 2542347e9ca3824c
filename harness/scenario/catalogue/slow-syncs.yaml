about: Syncs are slow, and all nodes lose power just after they have acknowledged a write
needs: [power-failures]
steps:
  # A recovery may sync thousands of files, so the disks are fast again until a write succeeds.
  - repeat: 8
    steps: [writes: 1, slow-disk: {nodes: all, fault: 50}, writes: 2, restart: all, heal]
  - read: {expect: any}
  - writes: 1
  - read: everywhere
