about: A node is removed while the leadership is handed to it
needs: [minority-down]
steps:
  - writes: 2
  - name: {heir: follower}
  - hand-over: {nodes: heir, wait: off}
  - await: 0ms..5ms
  - remove-member: {nodes: heir, wait: off}
  - await: 500ms
  - writes: {count: 1, via: all, expect: any}
  - read: everywhere
  - heal
  - writes: 2
  - read: everywhere
