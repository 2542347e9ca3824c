about: A message that a limit has removed comes back after a kill
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {max_msgs_per_subject: 1}}}
  - {call: publish, with: {stream: A, key: y}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: delete_message, with: {stream: A, seq: 3, no_erase: true}}
  - compare: restart
