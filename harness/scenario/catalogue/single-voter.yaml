about: The cluster shrinks to one voter, which restarts, and then grows again
nodes: 2
steps:
  - writes: 2
  - name: {last: leader, other: follower}
  - remove-member: other
  - writes: 3
  - restart: last
  - await: {ready: last, expect: any}
  - read: {via: last}
  - writes: 2
  - add-member: other
  - writes: 2
  - read: everywhere
