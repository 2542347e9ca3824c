about: A follower misses hundreds of writes, and catches up
needs: [minority-down]
ops-per-key: 50
steps:
  - writes: 2
  - name: {away: follower}
  - kill: away
  - writes: 600
  - start
  - await: ready
  - writes: 2
  - await: 500ms
  - read: everywhere
