about: The leader stays out for as long as the others need to replace it
steps:
  - - one-of: [kill: leader, stop: leader, pause: leader, isolate: leader]
    - await: new-leader
    - await: 1e..4e
