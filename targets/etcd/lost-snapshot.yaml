# This is invalid with 3.7.5; see "A power failure undoes a snapshot" in README.md.
about: A follower loses power just after it has installed a snapshot, and comes back with its old data
target: etcd
env: virtual
needs: [minority-down, power-failures]
set: {snapshots: frequent}
runs: 5
steps:
  - writes: 2
  - name: {away: follower}
  - lag: away
  - writes: 2
  - heal
  - await: {caught-up: away}
  - await: 500ms
  - restart: away
  - await: ready
  - read: everywhere
