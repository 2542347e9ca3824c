# Cloudflare had a partial partition like this in 2020. It is valid with --set pre-vote=on.
# A link that stays cut does no harm, since etcd ignores candidates while it hears from a leader.
about: A node whose link to the leader works only now and then must not depose it each time
target: etcd
set: {pre-vote: off}
steps:
  - repeat: 5
    steps:
      - cut: [leader, follower]
      - writes: 2
      - await: 3s
      - heal
      - await: 3s
  - expect: elections <= 1
