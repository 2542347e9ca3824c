about: A follower leaves the cluster and joins again, and then the leader is killed
needs: [minority-down]
steps:
  - writes: 3
  - name: {node: follower}
  - remove-member: node
  - writes: 3
  - add-member: node
  - await: ready
  - writes: 2
  - kill: leader
  - writes: 2
  - start
  - restart: node
  - await: ready
  - read: everywhere
