about: All messages to the leader are held back while its connections stay open
needs: [minority-down, partial-partitions]
steps:
  - writes: 3
  - hold: {to: leader}
  - writes: 2
  - heal
  - writes: 2
  - read: everywhere
