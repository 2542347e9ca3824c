about: A replica that misses a change of a limit keeps other messages
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {max_msgs: 1}}}
  - {call: publish, with: {stream: A, key: x}}
  - kill: follower
  - await: 12s
  - {call: publish, with: {stream: A, key: x}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: update_stream, with: {stream: A, change: {max_msgs: 5}}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: publish, with: {stream: A, key: x}}
  - start
  - compare
