about: All nodes come back, and the cluster takes writes
steps:
  - heal
  - writes: 2
