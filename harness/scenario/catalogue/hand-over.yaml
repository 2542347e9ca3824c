about: The leadership is handed over while clients work, also to a node that lags
needs: [minority-down]
steps:
  - load
  - writes: 3
  - hand-over: follower
  - load: off
  - name: {heir: follower}
  - isolate: heir
  - writes: 5
  - heal
  - hand-over: heir
  - read: everywhere
  - writes: 2
