about: A publish that is refused for its Nats-Expected-Last-Msg-Id stops the stream
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: publish_after_id, with: {stream: A, key: x, headers: {Nats-Expected-Last-Msg-Id: 1}}}
