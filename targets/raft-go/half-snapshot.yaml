# This is invalid with v1.7.3; see "A follower waits for a snapshot from a dead leader" in README.md.
about: The leader loses power while it sends a snapshot, and the follower stops for 15 s
target: raft-go
env: virtual
needs: [power-failures]
set: {snapshots: constant, entries: large}
steps:
  - writes: 2
  - name: {away: follower, old: leader}
  - kill: away
  - writes: 20
  - await: {snapshot: old}
  - trap: {at: send node snapshot, nodes: old, fault: power-after}
    steps:
      - heal
      - writes: 2
  - start: away
  - await: 5s
