about: A running follower misses random calls and a snapshot, catches up, and leads
workload: api
needs: [minority-down]
steps:
  - repeat: 2
    steps:
      - writes: 30
      - isolate: follower
      - writes: 20
      - await: {snapshot: leader}
      - heal
      - writes: 1
      - compare: leaders
