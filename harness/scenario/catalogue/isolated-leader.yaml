about: A leader that was cut off must not answer from its old data
situation: deposed-leader
needs: [minority-down]
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - await: new-leader
  - writes: 1
  - read: everywhere
  - heal
  - writes: 2
