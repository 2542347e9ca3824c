about: A partition begins during a handover, and leaves the old leader with a learner
needs: [minority-down]
nodes: 4
lenient: true
steps:
  - writes: 2
  - name: {old: leader, learner: follower, heir: follower}
  - demote: learner
  - writes: 2
  - hold: {message: [vote, prepare], from: heir}
  - hand-over: {nodes: heir, wait: off}
  - await: {message: [vote, prepare], from: heir, within: 5s}
  - partition: [[old, learner]]
  - allow: {to: all except old learner}
  - await: {message: [append, heartbeat, accept], from: heir, within: 5s}
  - writes: {count: 1, via: heir}
  - read: {via: [old, learner]}
  - heal
  - writes: 2
  - read: everywhere
