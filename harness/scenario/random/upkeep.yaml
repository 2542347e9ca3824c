about: Follows a single fault. Catching up and defragmenting both replace files, which a node reads only at a start
steps:
  - one-of:
      - if: catch-up can-defragment
        steps:
          - name: {node: latest}
          - nemesis: {function: defragment, value: [node, 10000]}
          - await: 0s..200ms
          - {restart: node, chance: 75}
      - if: no-catch-up can-restart
        steps: [await: 0s..200ms, restart: latest]
