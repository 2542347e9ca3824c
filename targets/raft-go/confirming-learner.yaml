# This is invalid with v1.7.3; see "A learner confirms a deposed leader" in README.md.
about: A leader has been deposed, and only a learner tells it that it still leads
target: raft-go
versions: 1.7.3
env: virtual
nodes: 4
set: {reads: verify}
steps:
  - write: 1
  - name: {old: leader, learner: follower, heir: follower, voter: follower}
  - demote: learner
  - write: 2
  - await: 1s
  - packet: {fault: delay 300ms, from: [heir, voter], to: [old, learner]}
  - hand-over: {nodes: heir, wait: off}
  - await: {log: entering leader state, nodes: heir, within: 3s}
  - write: {value: 3, via: heir}
  - read: {via: old}
