about: A leader that was cut off must discard the writes that it took meanwhile
situation: truncated-log
needs: [minority-down]
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - writes: {count: 2, via: old, expect: any}
  - await: new-leader
  - writes: 3
  # With three nodes, the next writes need the old leader, so it repairs its log before it restarts.
  - partition: [follower except old]
  - writes: 2
  - heal
  - await: ready
  - restart: old
  - await: ready
  - writes: 2
  - read: everywhere
