about: A leader that was cut off has taken many writes, and the others have made a snapshot since
needs: [minority-down]
concurrency: 72
threads-per-key: 72
ops-per-key: 100
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - writes: {count: 24, via: old, expect: any}
  - await: new-leader
  - await: {snapshot: leader}
  - heal
  - await: 1s
  - writes: 1
