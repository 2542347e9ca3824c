about: A replica of an interest stream catches up, and keeps other messages than its peers
target: nats
versions: 2.15.4
env: virtual
workload: api
seed: 2
steps:
  - {call: create_stream, with: {stream: A, config: {retention: interest}}}
  - kill: follower
  - await: 12s
  - {call: publish, with: {stream: A, key: x}}
  - {call: create_consumer, with: {stream: A, consumer: c, config: {ack_policy: explicit, ack_wait: 86400000000000}}, expect: any}
  - {call: publish, with: {stream: A, key: x}}
  - start
  - {call: publish, with: {stream: A, key: x}}
  - compare
