about: A restart repeats a purge, which then deletes a later message
target: nats
versions: 2.15.4
env: virtual
workload: api
steps:
  - await: 2s  # Servers may be ready before all their routes are up.
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: purge, with: {stream: A, filter: A.x, seq: 10}}
  - {call: publish, with: {stream: A, key: x}}
  - compare: restart
