about: A leader that was cut off has taken many writes, and the others have made a snapshot since
needs: [minority-down]
concurrency: 108
threads-per-key: 108
ops-per-key: 100
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - writes: {count: 36, via: old, expect: any}
  - await: new-leader
  - await: {snapshot: leader}
  # The new leader must give up its old requests, or one of them repairs the log after the heal.
  - await: 6s
  - heal
  - await: 1s
  - kill: follower except old
  - writes: 1
