# This is invalid with 1.7.3; see "The whole API" in README.md.
about: A snapshot changes the indexes of the catalog, and the service's name in a check
target: consul
env: virtual
workload: api
steps:
  - call: registerCheckedService
    with:
      body: {Node: host-a, Address: 192.0.2.1, NodeMeta: {external: "true"}, Service: {ID: s1, Service: web},
             Check: {CheckID: c1, Name: alive, ServiceID: s1}}
  - call: registerService
    with: {body: {Node: host-a, Address: 192.0.2.1, NodeMeta: {external: "true"}, Service: {ID: s1, Service: db}}}
  - compare: snapshot
