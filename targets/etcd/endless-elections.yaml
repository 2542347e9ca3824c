# Cloudflare had such a partial partition in 2020. This is invalid, and valid with --set pre-vote=on.
about: A node that cannot hear the leader must not depose it again and again
target: etcd
set: {pre-vote: off}
steps:
  - load
  - cut: [leader, follower]
  - await: 20s
  - expect: elections <= 1
