about: A leader is elected again, and only then sends the many entries of its earlier term
situation: [inherited-entries, inherited-values]
needs: [minority-down]
concurrency: 36
threads-per-key: 4
lenient: true
steps:
  - writes: 2
  - name: {old: leader}
  - drop: {from: old}
  - writes: {count: 12, via: old, wait: off}
  - await: 50ms
  - restart: old
  - allow
  - elect: {nodes: old, within: 10s}
  - writes: 2
  - read: everywhere
