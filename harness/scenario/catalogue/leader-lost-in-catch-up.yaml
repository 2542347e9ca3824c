about: The leader is killed while a follower catches up
needs: [minority-down]
steps:
  - writes: 2
  - name: {away: follower}
  - isolate: away
  - writes: 15
  - name: {old: leader}
  - heal
  - await: 0ms..300ms
  - kill: old
  - writes: 3
  - read: everywhere
