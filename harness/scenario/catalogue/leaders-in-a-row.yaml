about: Each new leader is cut off, while the one before comes back
needs: [minority-down]
steps:
  - writes: 2
  - repeat: 3
    steps:
      - partition: [leader]
      - await: new-leader
      - one-of: [writes: 1, read: {via: leader}]
  - heal
  - writes: 2
  - read: everywhere
