# This is invalid with v1.7.3; see "A kill between the two writes of a vote" in README.md.
about: A voter is killed between the two writes of its vote, and then votes for a stale log
target: raft-go
env: virtual
nodes: 3
runs: 3
set: {pre-vote: off}
steps:
  - writes: 1
  - name: {stale: leader, voter: follower, next: follower}
  # The voter misses this election, so its last vote remains that for `stale`.
  - kill: voter
  - elect: next
  - start: voter
  - writes: 1
  - pause: stale
  - drop: {to: stale}
  - writes: 3
  - kill: [next, voter]
  - start: next
  - await: 800ms
  - start: voter
  - await: 100ms
  # Each write syncs twice. The first stores the current term, and the second that of the vote.
  - strike: {at: sync log, nodes: voter, fault: kill-after, count: 4}
  - kill: next
  - start: voter
  - await: 300ms
  - allow
  - resume: stale
  - await: 2s
  - heal
  - await: ready
  - read: everywhere
