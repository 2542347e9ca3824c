about: A node that has just caught up must lead, and bring another one up to date
needs: [minority-down]
nodes: 5
steps:
  - writes: 2
  - name: {first: follower, second: follower}
  - kill: [first, second]
  - writes: 3
  - start: first
  - await: {ready: first}
  - name: {old: leader except first, third: follower except first, witness: follower except first}
  - kill: third
  - writes: 2
  - kill: [old, witness]
  - start: [second, third]
  - writes: 2
  - await: ready
  - read: everywhere
