about: A candidate's requests reach the others only after two elections without it
situation: vote-for-old-term
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - await: 250ms
  - name: {old: leader, late: follower, next: follower}
  - hold: {message: [vote, prepare], from: late}
  - stand: {nodes: late, within: 10s}
  - pause: late
  - hold: {from: late}
  # The winner's entries are lost, so that the late request is wrong only in its term.
  - drop: {message: [append, heartbeat, snapshot, accept], from: next}
  - elect: {nodes: next, within: 10s}
  - restart: next
  - elect: {nodes: next, within: 10s}
  - allow: {from: late}
  - await: 100ms
  - heal
  - writes: 2
  - read: everywhere
