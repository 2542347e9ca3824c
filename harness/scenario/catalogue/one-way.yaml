about: The leader can only send, and later it can only receive
needs: [minority-down]
steps:
  - writes: 3
  - cut: {to: leader}
  - writes: {count: 1, via: all, expect: any}
  - read: everywhere
  - heal
  - writes: 2
  - cut: {from: leader}
  - writes: 2
  - read: everywhere
