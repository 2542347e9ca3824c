about: Clients work until the held thread has gone on, and read before a restart can repair anything
steps:
  - load
  - await: 500ms
  - load: off
  - read: everywhere
