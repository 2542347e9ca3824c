# This is invalid with 0.15 and 0.22.1; see "Two kills that a node never recovers from" in README.md.
about: A former leader is killed while it discards its uncommitted entries, and never starts again
target: craft
env: virtual
steps:
  - writes: 3
  - name: {old: leader}
  - isolate: old
  - writes: {count: 2, via: old, expect: any}
  - await: new-leader
  - writes: 1
  - trap: {at: unlink, nodes: old, fault: kill-before}
    steps: [heal]
  - heal
