# This is invalid with 0.15; see "One failed call shifts the log" in README.md.
about: A former leader cannot discard its uncommitted entries, and applies them after a restart
target: craft
env: virtual
set: {snapshots: rare}
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - writes: {count: 2, via: old, expect: any}
  - await: new-leader
  - writes: 1
  - trap: {at: "open #-#", nodes: old, fault: eio}
    steps:
      - writes: 3
      - await: 300ms
      - heal
      - writes: 2
  - heal
  - await: 2s
