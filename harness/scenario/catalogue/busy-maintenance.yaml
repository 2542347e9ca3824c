about: An operator runs each action on each node while clients work
steps:
  - load
  - writes: 10
  - maintain: {nodes: all, expect: any}
  - writes: 10
  - maintain: {nodes: all, expect: any}
  - load: off
  - writes: 2
  - read: everywhere
