about: A former leader gets a snapshot that ends in the middle of its uncommitted entries
situation: snapshot-over-conflict
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {old: leader}
  - drop: {between: [old, others]}
  - writes: {count: 48, via: old, wait: off}
  - await: new-leader
  - await: {snapshot: leader}
  - writes: 12
  # Its requests for votes show where its log ends.
  - restart: old
  - await: {message: [pre-vote, vote], from: old, within: 5s}
  - heal
  - await: {message: snapshot, to: old, within: 15s}
  - writes: 2
  - await: ready
  - read: everywhere
