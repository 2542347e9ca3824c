about: Each node leads in turn, with random calls before and after
workload: api
needs: [minority-down]
steps:
  - repeat: 2
    steps:
      - writes: 40
      - compare: leaders
  - writes: 20
