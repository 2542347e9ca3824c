about: A consumer whose filter was removed does not count new messages
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: create_consumer, with: {stream: A, consumer: c, config: {ack_policy: explicit, ack_wait: 86400000000000, filter_subject: A.x}}}
  - {call: create_consumer, with: {stream: A, consumer: c, config: {ack_policy: explicit, ack_wait: 86400000000000}}}
  - {call: publish, with: {stream: A, key: x}}
  - compare: restart
