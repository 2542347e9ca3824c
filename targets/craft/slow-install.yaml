# This is invalid with 0.15; see "An election during a slow snapshot" in README.md.
about: A follower loses its leader while it stores a snapshot, and crashes when it answers
target: craft
env: virtual
set: {snapshots: constant, pre-vote: off}
steps:
  - writes: 2
  - name: {away: follower}
  - kill: away
  - writes: 20
  - trap: {at: "sync tmp-snapshot-#-#-#.meta", nodes: away, fault: delay, delay: 3s}
    steps:
      - kill: all except away
      - await: 4s
  - start: away
  - await: 2s
