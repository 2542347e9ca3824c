about: A leader that wakes up after an election must not answer from its old data
needs: [minority-down]
steps:
  - writes: 3
  - name: {old: leader}
  - pause: old
  - await: new-leader
  - writes: 3
  - beside:
      - read: {via: old}
      - writes: {count: 1, via: old, expect: any}
      - [await: 20ms, resume: old]
  - read: everywhere
