# This is invalid with 0.15; see "A leader goes on after a failed write" in README.md.
about: A leader cannot store entries that it has sent, and gives their indexes to other commands
target: craft
env: virtual
set: {snapshots: rare}
runs: 3
steps:
  - writes: 2
  - name: {old: leader}
  - disk: {nodes: old, fault: write-errors}
  # Only some writes to this disk fail.
  - write: {value: 1, via: old}
  - write: {value: 2, via: old}
  - write: {value: 3, via: old}
  - heal
  - write: {value: 4, via: old}
  - await: 500ms
