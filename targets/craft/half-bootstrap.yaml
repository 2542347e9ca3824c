# This is invalid with 0.15 and 0.22.1; see "Two kills that a node never recovers from" in README.md.
about: A single node is killed between the two writes of its bootstrap, and never leads
target: craft
env: virtual
nodes: 1
first-strike: "kill-after n1 1 write metadata# starting"
steps:
  - writes: 1
