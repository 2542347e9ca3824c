# This is invalid with 3.7.5; see "One transaction crashes every member" in README.md.
about: A transaction deletes all keys from "a" on, and then puts "a" with its old value
target: etcd
env: virtual
workload: api
lenient: true
steps:
  - call: put
    with: {body: {key: YQ==, value: eA==}}
  - call: txn
    with:
      body:
        success:
          - request_delete_range: {key: YQ==, range_end: AA==}
          - request_put: {key: YQ==, ignore_value: true}
