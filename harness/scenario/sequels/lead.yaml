about: Only the node has the latest writes, so it must lead and bring others up to date
needs: [minority-down]
steps:
  - heal
  - isolate: ahead
  - writes: 2
  - partition: [[struck, ahead]]
  - writes: 2
  - read: {via: struck}
  - heal
  - writes: 1
