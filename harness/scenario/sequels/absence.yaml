about: The others go on without the node, which must not answer from its old data
needs: [minority-down]
steps:
  - heal
  - isolate: struck
  - writes: 2
  - read: {via: struck}
  - heal
  - writes: 1
