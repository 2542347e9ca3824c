about: A node with a shorter log stands for election, and then one with a longer but older log
situation: [vote-for-shorter-log, vote-for-older-log]
needs: [minority-down]
lenient: true
steps:
  - writes: 2
  - name: {short: follower}
  - drop: {message: [entries, snapshot], to: short}
  - writes: 3
  - elect: {nodes: short, within: 5s}
  - heal
  - writes: 2
  - await: 250ms
  - name: {old: leader}
  - drop: {between: [old, others]}
  - writes: {count: 8, via: old, wait: off}
  - await: new-leader
  - writes: 1
  - restart: old
  - drop: {message: [entries, snapshot], to: old}
  - allow: {message: [pre-vote, pre-vote-reply, vote, vote-reply, prepare, prepare-reply]}
  - elect: {nodes: old, within: 6s}
  - heal
  - writes: 2
  - read: everywhere
