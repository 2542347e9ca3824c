about: A deposed leader has requests of clients, and then gets the replies to its last messages
situation: deposed-leader
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {old: leader}
  - hold: {to: old}
  - await: {message: [append-reply, heartbeat-reply, accept-reply], to: old, count: 2, within: 2s}
  - hold: {from: old}
  - await: new-leader
  - writes: 2
  - read: {via: old, wait: off}
  - writes: {count: 1, via: old, wait: off}
  - await: 20ms
  - allow: {message: [append-reply, heartbeat-reply, accept-reply], to: old}
  - await: 20ms
  - heal
  - writes: 2
  - read: everywhere
