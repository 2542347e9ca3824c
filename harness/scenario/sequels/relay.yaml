about: The node must form a majority with the nodes that know least
needs: [minority-down]
steps:
  - heal
  - isolate: ahead
  - writes: 2
  - read: {via: struck}
  - heal
  - writes: 1
