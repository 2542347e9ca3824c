about: A follower is away for two snapshots, catches up, and restarts
situation: snapshot
needs: [minority-down]
steps:
  - writes: 2
  - name: {away: follower}
  - kill: away
  - await: {snapshot: leader}
  - await: {snapshot: leader}
  - writes: 2
  - start
  - await: {caught-up: away}
  - restart: away
  - await: ready
  - writes: 2
  - read: everywhere
