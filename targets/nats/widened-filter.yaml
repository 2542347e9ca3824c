about: A work queue deletes a message that was never delivered
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {retention: workqueue}}}
  - {call: create_consumer, with: {stream: A, consumer: c, config: {ack_policy: explicit, ack_wait: 86400000000000, filter_subject: A.x}}}
  - {call: publish, with: {stream: A, key: "y"}}
  - {call: publish, with: {stream: A, key: x}}
  - await: 1s
  - {call: fetch, with: {stream: A, consumer: c, batch: 1, acks: [+ACK]}}
  - {call: update_consumer, with: {stream: A, consumer: c, change: {filter_subject: "A.*"}}}
  - compare: restart
