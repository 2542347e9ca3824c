about: Calls about the same thing come at once, and a twin must give their answers in some order
workload: api
steps:
  - writes: 20
  - name: {a: any}
  - repeat: 30
    steps:
      - repeat: 3
        steps:
          - writes: {count: 2..3, via: a, expect: any}
          - read: {via: a}
      - writes: {count: 1, via: all, expect: any}
      - read: {via: a}
  - compare: twin
