# This is invalid with 2.15.4; see "A majority can be left without a leader" in README.md.
about: The leader dies while a follower that has acknowledged its entries still lacks older messages
target: nats
versions: 2.15.4
env: virtual
set: sync=always
steps:
  - writes: 2
  - name: {away: follower, late: follower}
  - kill: away
  - writes: 20
  - stop: all except away
  - start: all except late
  - writes: 2
  - kill: all except away late
  - start: late
  - writes: 2
