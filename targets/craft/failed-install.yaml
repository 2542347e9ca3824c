# This is invalid with 0.15; see "One failed call shifts the log" in README.md.
about: A follower cannot store a snapshot, and loads the later entries at wrong indexes
target: craft
env: virtual
set: {snapshots: constant, entries: large, pre-vote: off}
steps:
  - writes: 2
  - name: {away: follower, old: leader}
  - kill: away
  - writes: 3
  - kill: old
  - start: away
  - trap: {at: "create tmp-snapshot-#-#-#", nodes: away, fault: enospc}
    steps:
      - writes: {count: 2, via: away, expect: any}
      - heal
      - writes: 2
  - writes: 3
