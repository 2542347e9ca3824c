about: All nodes are killed after some elections, and one comes back only when the next leader is gone
needs: [minority-down]
steps:
  - repeat: 3
    steps: [partition: [leader], await: new-leader]
  - heal
  - writes: 2
  - name: {late: leader}
  - kill: all
  - start: all except late
  - read: {expect: any}
  - writes: 3
  - kill: leader
  - start: late
  - writes: 2
  - read: everywhere
