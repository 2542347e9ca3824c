about: An operator runs each action on each node while clients work
steps:
  - load
  - writes: 10
  - maintain: all
  - writes: 10
  - maintain: all
  - load: off
  - writes: 2
  - read: everywhere
