about: A leader loses entries that one follower has, and is then elected again and heard by another
situation: late-reply
needs: [minority-down]
nodes: 5
lenient: true
steps:
  - writes: 2
  - name: {old: leader, away: follower, next: follower}
  - drop: {from: old, to: all except away}
  - writes: {count: 3, via: old, wait: off}
  - await: 20ms
  - hold: {from: away}
  - writes: {count: 1, via: old, wait: off}
  - await: 20ms
  - pause: away
  - elect: {nodes: next, within: 10s}
  - allow: {from: old}
  - await: {message: [append-reply, accept-reply], from: old, count: 3, within: 1s}
  - hold: {message: [append, accept], from: old, to: all except next}
  - elect: {nodes: old, within: 10s}
  - allow: {from: away}
  - await: 250ms
  - heal
  - writes: 2
  - read: everywhere
