about: After two refused publishes and a kill, the next message is stored twice
target: nats
versions: 2.10.24
env: virtual
workload: api
steps:
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: publish_if, with: {stream: A, key: x, headers: {Nats-Expected-Last-Subject-Sequence: 7}}}
  - {call: publish_if, with: {stream: A, key: x, headers: {Nats-Expected-Last-Subject-Sequence: 7}}}
  - {call: publish, with: {stream: A, key: x}}
  - compare: restart
