about: A candidate hears from only one voter, and from the others when it has stood again
situation: late-reply
needs: [minority-down]
nodes: 5
lenient: true
steps:
  - writes: 2
  - hold: [append, heartbeat, accept, vote-reply, prepare-reply]
  - await: {message: [vote, prepare]}
  - name: {candidate: latest, voter: any except candidate}
  - await: 250ms
  - pause: all except candidate
  - allow: {from: voter}
  - await: 2s
  - allow: {to: candidate}
  - await: 20ms
  - heal
  - writes: 2
  - read: everywhere
