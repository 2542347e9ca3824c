about: The node serves the data that it has recovered, and loses power before its next write
needs: [kills, power-failures]
steps:
  - heal
  - await: {ready: struck, expect: any}
  - read: {via: struck}
  - nemesis: {function: kill, value: struck, expect: any}
