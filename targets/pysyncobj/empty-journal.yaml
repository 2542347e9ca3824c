# This is invalid with 0.3.17; see "A kill during the first start leaves an empty journal" in README.md.
about: A new node is killed just after it has created its journal, and never starts again
target: pysyncobj
env: virtual
first-strike: kill-after n3 1 create journal starting
steps:
  - writes: 1
