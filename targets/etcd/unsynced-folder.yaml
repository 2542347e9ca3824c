# This is invalid with 3.7.5; see "A failed sync leaves a new member without a log" in README.md.
about: A new member cannot sync the folder of its first log, and crashes on a nil pointer
target: etcd
env: virtual
steps:
  - writes: 3
  - name: {node: follower}
  - remove-member: node
  - trap: {at: "sync etcd-#/member", nodes: node, fault: eio}
    steps: [await: 2s, heal, writes: 2]
  - add-member: node
  - await: ready
