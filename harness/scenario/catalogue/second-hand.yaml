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
  - name: {third: follower except first second, fourth: any except first second, fifth: any except first second}
  - kill: third
  - writes: 2
  - kill: [fourth, fifth]
  - start: [second, third]
  - writes: 2
  - await: ready
  - read: everywhere
