about: The messages of a former leader arrive after its successor has taken writes
situation: late-request
needs: [minority-down]
steps:
  - writes: 3
  - name: {old: leader}
  - packet: {fault: hold 5s, from: old}
  - beside:
      - await: 5s
      - [writes: {count: 2, via: old, expect: any}, await: 2s, writes: 3]
  - heal
  - writes: 2
  - read: everywhere
