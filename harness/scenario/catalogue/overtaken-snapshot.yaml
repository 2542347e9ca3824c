about: A snapshot reaches a follower that has caught up meanwhile
situation: outdated-snapshot
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {late: follower}
  - kill: late
  - await: {snapshot: leader}
  - hold: {message: snapshot, to: late, count: 1}
  - start
  - await: {caught-up: late, within: 2s}
  - writes: 3
  - await: 250ms
  - heal
  - writes: 2
  - compare
  - read: everywhere
