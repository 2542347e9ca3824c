about: The leader loses some of its links for long, and the others must go on
needs: [minority-down, partial-partitions]
steps:
  - writes: 3
  - cut: {to: leader}
  - writes: 2
  - heal
  - writes: 2
  - cut: {from: leader}
  - writes: 2
  - heal
  - writes: 2
  - cut: [leader, follower]
  - await: 3s
  - writes: 2
  - read: everywhere
