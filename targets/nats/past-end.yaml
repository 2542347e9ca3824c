about: Deleting a message past the end of a stream gets no answer
target: nats
versions: 2.10.24
env: virtual
workload: api
steps:
  - {call: create_stream, with: {stream: A, config: {}}}
  - {call: publish, with: {stream: A, key: x}}
  - {call: delete_message, with: {stream: A, seq: 9}, expect: any}
  - compare
