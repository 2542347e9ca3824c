about: Nodes that have missed some calls are asked, and a twin must give the same answers
workload: api
needs: [minority-down]
steps:
  - writes: 30
  - name: {old: leader, a: follower}
  - isolate: a
  - writes: {count: 8, via: old}
  - read: {via: a}
  - heal
  - writes: 8
  - name: {old: leader}
  - isolate: old
  - await: new-leader
  - writes: {count: 8, via: leader}
  - read: {via: old}
  - writes: {count: 8, via: leader}
  - read: {via: old}
  - heal
  - writes: 8
  - compare: twin
  - name: {old: leader}
  - pause: old
  - await: new-leader
  - writes: {count: 8, via: leader}
  - read: {via: old, wait: off}
  - resume
  - await: 1s
  - compare: twin
