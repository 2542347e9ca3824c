about: Two halves of the cluster share only one node
needs: [minority-down]
nodes: 5
steps:
  - writes: 3
  - name: {old: leader, friend: follower, middle: follower, far: others}
  - cut: [[old, friend], far]
  - repeat: 2
    steps: [await: 2s, writes: {count: 1, via: all, expect: any}, read: everywhere]
  - heal
  - writes: 2
