about: Many bugs need several events in order, on nodes in certain roles
steps:
  - repeat: 2..6
    steps:
      - if: majority
        one-of:
          # A node is taken out. If another one is out already, the next majority relies on that one.
          - weight: 6
            steps:
              - habit: who
                one-of:
                  - {name: {node: leader}, weight: 5}
                  - {name: {node: leader}, if: absence, weight: 5}
                  - {name: {node: follower}, if: peers, weight: 4}
                  - {name: {node: latest}, if: harm no-absence, weight: 8}
                  - {name: {node: followers}, if: peers no-absence}
                  - {name: {node: all}, if: no-absence}
              - habit: way
                one-of:
                  - {kill: node, weight: 4}
                  - {stop: node, weight: 4}
                  - {pause: node, weight: 4}
                  - {isolate: node, if: peers, weight: 4}
                  - {strike: {aim: [common, message], nodes: node, fault: &ends [kill-before, kill-after, power-after]}, weight: 2}
                  - {strike: {aim: [common, message], nodes: node, fault: [isolate-before, isolate-after, pause-after]}, if: peers, weight: 2}
              - if: no-leader majority
                chance: 40
                strike:
                  aim: [successor, successor, first-change, early-change]
                  nodes: up
                  fault: [kill-after, power-after, isolate-before, isolate-after, pause-after]
          # The node that lags most comes back, and is busy with its files.
          - if: absence
            weight: 5
            steps:
              - {one-of: [writes: 2..5, writes: 20, writes: 60], habit: writes}
              - heal: earliest
              - &amid
                one-of:
                  - {await: 0s, weight: 2}
                  - {strike: {aim: [amid, amid, amid, early-change, catch-up, rare], nodes: latest, fault: *ends}, weight: 4}
                  - [strike: {aim: amid, nodes: latest, fault: delay}, await: 0s..0.2e]
                  - {slow-disk: {nodes: latest, fault: [50, 500, 2000, 2000]}, weight: 6}
          - {weight: 2, steps: [one-of: [restart: up, restart: leader, restart: any], *amid]}
          # An operator's action goes on in the background. A handover that hangs is repeated.
          - {weight: 6, steps: [defragment: {nodes: any, wait: off}, *amid]}
          - {weight: 3, steps: [compact: 0..3, name: {node: leader}, strike: {aim: amid, nodes: node, fault: *ends}]}
          - weight: 4
            steps:
              - one-of:
                  - hand-over: {nodes: follower, wait: off}
                  - {hand-over: {nodes: earliest, wait: off}, if: absence, weight: 3}
              - {if: absence, chance: 60, steps: [await: 0s..3e, hand-over: {nodes: latest, wait: off}]}
          - slow-disk: {nodes: any, fault: [50, 500, 2000, 2000]}
          - {nemesis: null, weight: 2}
      - repeat: 5
        steps:
          - if: no-majority
            steps:
              - one-of: [await: 0s, await: 0s..0.2e, await: 0s..3e]
              - heal: earliest
              - {chance: 50, steps: [*amid]}
      # Nodes come to differ only by the writes between two faults. Timers need time to fire.
      - one-of:
          - {writes: 2..5, weight: 9}
          - {await: 0s..0.02e, weight: 2}
          - {await: 0s..0.5e, weight: 2}
          - {await: 0s..3e, if: harm, weight: 3}
          - {await: new-leader, if: no-leader majority, weight: 2}
  - writes: 2..15
