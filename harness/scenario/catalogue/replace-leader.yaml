about: The leader leaves the cluster and joins again, and then all nodes restart
needs: [minority-down]
steps:
  - writes: 3
  - name: {old: leader}
  - remove-member: old
  - await: new-leader
  - writes: 3
  - add-member: old
  - await: ready
  - writes: 2
  - restart: all
  - await: {ready, expect: any}
  - read: everywhere
  - read: {expect: any}
  - writes: 2
  - await: ready
  - read: everywhere
