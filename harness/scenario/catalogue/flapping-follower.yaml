about: A follower loses its links again and again
needs: [minority-down]
steps:
  - name: {flaky: follower}
  - repeat: 3
    steps: [isolate: flaky, writes: 2, await: 100ms..2500ms, heal, await: 0ms..500ms]
  - writes: 2
  - read: everywhere
