about: All other nodes are killed, too
needs: [minority-down]
steps:
  - heal
  - kill: all
