about: The node is told to stop at that very moment
needs: [shutdowns]
steps:
  - recover
  - stop: struck
