about: Each leader is killed in turn, as a node returns that has missed its writes
needs: [minority-down]
steps:
  - writes: 2
  - name: {away: follower}
  - kill: away
  - writes: 3
  - repeat: 2
    steps:
      - name: {next: leader}
      - kill: next
      - start: away
      - writes: 3
      - name: {away: next}
  - read: everywhere
