# This is invalid with v1.7.3; see "A kill during the bootstrap leaves no members" in README.md.
about: A single node is killed between the two writes of its bootstrap, and never leads
target: raft-go
env: virtual
nodes: 1
first-strike: kill-after n1 7 write log starting
steps:
  - writes: 1
