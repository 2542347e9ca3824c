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
  - name: {third: follower except first}
  - name: {witnesses: all except first second third}
  - kill: third
  - writes: 2
  - kill: witnesses
  - start: [second, third]
  - writes: 2
  - await: ready
  - read: everywhere
