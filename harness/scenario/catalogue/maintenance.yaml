about: An operator runs each action on a node, which then restarts
steps:
  - writes: 10
  - name: {node: any}
  - maintain: node
  - writes: 3
  - restart: node
  - await: {ready: node, expect: any}
  - read: {via: node}
  - writes: 2
  - await: ready
  - read: everywhere
