# This is invalid with 3.7.5; see "One transaction crashes every member" in README.md.
about: A transaction deletes a key and puts it again, and the store is compacted at that revision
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
          - request_put: {key: YQ==, value: eQ==}
    as: again
  - call: compact
    with: {body: {revision: "${again/header/revision}", physical: true}}
  - compare
