about: Two nodes stand in the same term, and the node that decides restarts between their requests
situation: [vote-after-restart, prepare-after-restart]
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  # Both requests are held. This also works with pre-vote, if a candidate repeats its request.
  - name: {voter: leader}
  - hold: [append, heartbeat, accept, vote, prepare]
  - await: {message: [vote, prepare], from: all except voter}
  - name: {first: latest}
  - await: {message: [vote, prepare], from: all except voter first, within: 2s}
  - allow: {message: [vote, prepare], from: first}
  - await: 20ms
  - restart: voter
  - allow: [vote, prepare]
  - await: 250ms
  - heal
  - writes: 1
  # A restart ends the connection of a held request, so here the second candidate is paused instead.
  - await: 250ms
  - name: {voter: leader}
  - name: {first: follower, second: follower}
  - pause: second
  - drop: [append, heartbeat, snapshot, accept]
  - drop: {between: [first, second]}
  - drop: {message: [pre-vote, vote, prepare], from: all except first second}
  - await: {message: [vote-reply, prepare-reply], from: voter, answer: yes, within: 10s}
  - await: 10ms
  - pause: first
  - restart: voter
  - await: 50ms
  - pause: voter  # Otherwise it might stand before the second candidate does.
  - resume: second
  - await: {message: [pre-vote, vote, prepare], from: second, to: voter, within: 5s}
  - resume: voter
  - await: 250ms
  - heal
  - writes: 1
  - read: everywhere
