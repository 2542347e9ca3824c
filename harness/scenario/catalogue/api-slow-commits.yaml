about: The leader hears late from its followers, or is lost amid calls; each call counts at most once
workload: api
needs: [minority-down]
steps:
  - writes: 30
  - repeat: 6
    steps:
      - name: {old: leader}
      - packet: {fault: delay 500ms, from: followers, to: old}
      - repeat: {times: 5, steps: [writes: {count: 1, via: old, expect: any}]}
      - one-of:
          - packet: {fault: delay 250ms, from: followers, to: old}
          - packet: {fault: delay 1000ms, from: followers, to: old}
      - writes: {count: 2, via: old, expect: any}
      - heal
      - writes: {count: 1, via: leader}
      - compare: twin
      - read: {via: leader}
      - name: {old: leader}
      - packet: {fault: delay 100ms, from: followers, to: old}
      - writes: {count: 2, via: any, wait: off}
      - await: 0ms..12ms
      - isolate: old
      - await: new-leader
      - await: 0s..2s
      - heal
      - writes: {count: 1, via: leader}
      - compare: twin
      - read: {via: leader}
  - compare: twin
