about: A follower misses more than the log keeps, and catches up from a snapshot
situation: snapshot
needs: [minority-down]
steps:
  - writes: 2
  - name: {away: follower}
  - lag: away
  - writes: 2
  - heal
  - load
  - await: {caught-up: away}
  - load: off
  - writes: 2
  - read: everywhere
