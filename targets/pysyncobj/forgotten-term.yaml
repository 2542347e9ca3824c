# Pull request 202. This is invalid with --versions 0.3.14, and valid with 0.3.17.
about: Nodes forget their terms in a restart, so a late node with an old log wins the election
target: pysyncobj
env: virtual
steps:
  - repeat: 4
    steps:
      - partition: [leader]
      - await: new-leader
  - heal
  - write: 1
  - await: caught-up
  - name: {late: follower}
  - kill: all
  - start: all except late
  - write: 2
  - kill: leader
  - start: late
  - await: new-leader
  - read: everywhere
