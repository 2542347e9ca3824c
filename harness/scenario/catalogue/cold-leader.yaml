about: A follower catches up from a node that has just restarted, and is shut down soon after
needs: [minority-down]
steps:
  - writes: 2
  - name: {away: follower, late: follower}
  - kill: away
  - writes: 20
  - stop: all except away
  - start: all except late
  - read: {expect: any}
  - writes: 2
  - stop: away
  - start
  - await: ready
  - writes: 2
  - read: everywhere
