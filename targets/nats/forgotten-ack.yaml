about: Only a consumer's leader applies the ack of all messages up to a deleted one
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: create_consumer, with: {stream: A, consumer: c, config: {ack_policy: all, ack_wait: 86400000000000}}}
  - {call: publish_batch, with: {stream: A, keys: [x, x, x], batch: a}}
  - await: 1s
  - {call: fetch, with: {stream: A, consumer: c, batch: 3}, as: got}
  - {call: delete_message, with: {stream: A, seq: 2}}
  - await: 1s
  - {call: ack, with: {reply: "${got/messages/1/reply}", kind: +ACK}, expect: ok}
  - compare: restart
