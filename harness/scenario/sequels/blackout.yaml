about: All other nodes are killed, too
needs: [kills]
steps:
  - heal
  - kill: all
