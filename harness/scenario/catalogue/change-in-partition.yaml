about: A leader that has just been cut off begins to remove a member, and its successor removes that leader
needs: [minority-down]
steps:
  - writes: 2
  - name: {old: leader, node: follower}
  - isolate: old
  - remove-member: {nodes: node, via: old, wait: off}
  - await: new-leader
  - writes: 2
  - remove-member: {nodes: old, expect: any}
  - connect: {from: all}
  - writes: {count: 1, via: all, expect: any}
  - read: everywhere
  - heal
  - writes: 2
  - read: everywhere
