about: A new leader is asked before its first commit, and a twin must give the same answers
workload: api
needs: [minority-down]
steps:
  - writes: 30
  - repeat: 12
    steps:
      - name: {old: leader}
      - packet: {fault: delay 100ms, from: all}
      - writes: {count: 2, via: old, expect: any}
      - isolate: old
      - await: new-leader
      - read: {via: leader, wait: off}
      - writes: {count: 2, via: leader, expect: any}
      - heal
      - writes: {count: 1, via: leader}
      - compare: twin
