about: A snapshot arrives only after its sender has lost the lead and won it again
situation: [outdated-snapshot, overtaken-request]
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {old: leader, late: follower, next: follower}
  - kill: late
  - await: {snapshot: leader}
  - hold: {message: snapshot, to: late, count: 1}
  - start
  - await: {message: snapshot, to: late, within: 5s}
  # A leader may wait for the answer for as long as it leads.
  - elect: {nodes: next, within: 10s}
  - writes: 1
  - await: 250ms
  - elect: {nodes: old, within: 10s}
  - writes: 3
  - await: 250ms
  - heal
  - writes: 2
  - compare
  - read: everywhere
