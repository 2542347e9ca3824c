about: The node goes on with its error, and is asked to serve
steps:
  - writes: {count: 2, via: struck, expect: any}
  - await: 300ms
  - read: {via: struck}
