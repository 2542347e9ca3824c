about: Rare points come in the wake of faults, so a strike is followed by a trap for what it causes
steps:
  # The controller does not watch who leads a simulated cluster.
  - {name: {first: leader}, if: no-programs}
  - one-of:
      - weight: 10
        steps:
          - one-of:
              # A short run must not go by in the wait for a rare point.
              - {strike: {aim: common}, weight: 6}
              - {strike: {aim: rare}, if: hit no-holds peers, weight: 4}
              - {strike: {aim: leader}, if: hit no-holds peers, weight: 6}
              - {strike: {aim: rare}, if: hit no-holds no-peers}
              # A point that a single node has not reached yet is nearer now, unless a restart puts it off.
              - {strike: {aim: rare}, if: hit no-holds no-peers patience, weight: 11}
              - {strike: {aim: rare}, if: hit no-holds no-peers patience miss, weight: 1000}
          # What a held thread had half done is on the disk by now, or never will be.
          - if: no-miss no-holds
            steps:
              # The node answers too early, or it times out while it is busy with its files.
              - if: slow-call
                chance: 80
                one-of:
                  - strike: {aim: message, nodes: latest, fault: power-after}
                  - {strike: {aim: message, nodes: latest, fault: isolate-after}, if: peers, weight: 2}
              - if: peers
                one-of:
                  - {await: 0s, weight: 4}
                  - strike: {aim: [rare, common], nodes: up}
                  # One leader after the other is cut off, while the one before mostly comes back.
                  - if: no-leader isolation
                    weight: 20
                    repeat: 2..7
                    steps:
                      - strike: {aim: successor, nodes: up, fault: [isolate-before, isolate-before, isolate-after]}
                      - {recover: earliest, if: majority, chance: 67}
                      - {recover: earliest, if: no-majority}
                  - if: no-leader
                    weight: 15
                    repeat: 1..4
                    steps:
                      - strike: {aim: [successor, successor, successor, rare], nodes: up}
                      - one-of:
                          - {recover: earliest, weight: 2}
                          - {await: 0s, if: majority}
                          - {recover: {nodes: latest, with: earliest}, if: isolation}
              # A short fault ends before anybody notices it. After a long one the node may need a snapshot.
              - &length
                if: no-miss
                one-of:
                  - {await: 0s..0.1e, if: absence, weight: 4}
                  - {await: 0.05e..1e, if: no-absence}
                  - {await: 0.5e..2e, if: peers absence majority, weight: 3}
                  - {await: 2e..6e, if: peers absence majority, weight: 3}
              - recover
              - &comeback
                repeat: 0..3
                steps:
                  - if: no-miss
                    steps:
                      - one-of:
                          - {strike: {aim: starting, nodes: latest}, if: start, weight: 2}
                          - {strike: {aim: rare, nodes: latest}, if: peers, weight: 3}
                          - {strike: {aim: rare}, if: peers}
                          - {await: 0s, if: no-peers, weight: 8}
                      - &silence
                        strike: {aim: leader, fault: isolate-after}
                        if: slow-call peers
                        chance: 60
                      - *length
                      - recover

      # A follower misses so much that it needs a snapshot, and is struck as it catches up.
      - if: programs cluster load no-holds
        weight: 5
        steps:
          - strike: {aim: absentee, fault: [kill-after, kill-after, power-after, power-after, isolate-after]}
          - one-of: [writes: 15, writes: 40, writes: 40, writes: 120]
          - await: 0s..2e
          - recover
          - strike: {aim: catch-up, nodes: latest}
          - *silence
          - *length
          - recover
          - *comeback

      # Wrong clocks matter when a leader is lost, since it and the others then rely on their timers.
      - if: cluster can-skew-clock
        weight: 6
        steps:
          - clock: {nodes: leader, fault: 500}
          - clock: {nodes: followers, fault: [1000, 2000, 2000]}
          - await: 0.5e..1e
          - strike: {aim: leader, fault: [isolate-before, isolate-after]}
          - await: 1e..3e

      # Paused followers answer the earlier life of a restarted leader, which is then deposed.
      - if: no-programs cluster
        steps:
          - strike: {aim: follower, fault: pause-after}
          - {strike: {aim: follower, fault: pause-after}, if: spare}
          - {strike: {aim: follower, fault: pause-after}, if: spare}
          - await: 0.25e
          - strike: {aim: leader, fault: power-after}
          - recover: latest
          - await: 1.5e..3e
          - recover
          - await: 0.25e
          - strike: {aim: leader, fault: [pause-after, isolate-after]}
          - await: 2e..6e

      # A candidate is paused before it can ask for votes, and wakes up as another node recovers.
      - if: no-programs cluster
        weight: 2
        steps:
          - strike: {aim: follower, fault: [power-after, isolate-after]}
          - name: {laggard: latest}
          - await: 0.25e..4e
          - strike: {aim: leader, fault: power-after}
          - recover
          - strike: {aim: first-change, fault: pause-after}
          - one-of:
              - strike: {aim: early-change, nodes: laggard, fault: power-after}
              - - strike: {aim: early-change, fault: [pause-after, isolate-after]}
                - await: 1e..2e
          - recover: latest
          - await: 0s..0.125e
