about: All nodes are restarted after each batch of random calls
workload: api
needs: [kills]
steps:
  - repeat: 2
    steps:
      - writes: 40
      - compare: restart
  - writes: 20
