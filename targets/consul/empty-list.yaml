# This is invalid with 1.7.3; see "The whole API" in README.md.
about: A configuration entry with an empty list crashes the servers
target: consul
env: virtual
workload: api
steps:
  - call: putConfig
    with: {body: {Kind: proxy-defaults, Name: global, Config: {tags: []}}}
    expect: any
