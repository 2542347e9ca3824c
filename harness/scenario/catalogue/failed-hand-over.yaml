about: Handovers to a node that is down fail, and the leader is then deposed and elected again
needs: [minority-down]
steps:
  - name: {old: leader, heir: follower}
  - kill: heir
  - writes: 3
  - await: 5s
  - repeat: 2
    steps: [hand-over: {nodes: heir, expect: any}]
  - isolate: old
  - start: heir
  - await: new-leader
  - heal
  - writes: 2
  - hand-over: old
  - writes: 2
  - read: everywhere
