about: The other threads of the node work for a while, and then it is killed
needs: [kills]
steps:
  - load
  - await: 300ms
  - nemesis: {function: kill, value: struck, expect: any}
  - load: off
