about: The leader and one follower lose their link, and both still reach the others
needs: [minority-down]
steps:
  - writes: 3
  - cut: [leader, follower]
  - repeat: 3
    steps: [await: 1s, writes: {count: 2, via: any, expect: any}, read: everywhere]
  - heal
  - writes: 2
