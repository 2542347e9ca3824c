about: Two nodes pass their pre-votes for one term, and a voter restarts between their requests
situation: [vote-after-restart, prepare-after-restart]
needs: [minority-down]
nodes: 5
lenient: true
steps:
  - writes: 2
  - await: 250ms
  - name: {voter: leader, first: follower, second: follower}
  - pause: second
  - drop: [append, heartbeat, snapshot, accept]
  - drop: {between: [first, second]}
  - drop: {message: [pre-vote, vote, prepare], from: all except first second}
  # The two other nodes stay in the old term, so they consent to the pre-vote of the second candidate.
  - drop: {message: [vote, prepare], to: all except voter}
  - await: {message: [vote-reply, prepare-reply], from: voter, answer: yes, within: 10s}
  - await: 10ms
  - pause: first
  - restart: voter
  - hold: {message: pre-vote-reply, from: voter}
  - await: 500ms
  - resume: second
  - await: {message: [vote, prepare], from: second, to: voter, within: 5s}
  - await: 250ms
  - heal
  - writes: 1
  - read: everywhere
