about: A leader that reaches only a learner must not commit, and the learner is asked to lead
needs: [minority-down]
steps:
  - writes: 2
  - name: {old: leader, learner: follower}
  - demote: learner
  - writes: 2
  - await: 1500ms
  - partition: [[old, learner]]
  - writes: {count: 1, via: old, expect: any}
  - read: everywhere
  - connect: {from: all}
  - writes: 2
  - hand-over: {nodes: learner, expect: any}
  - writes: 2
  - heal
  - writes: 2
  - read: everywhere
