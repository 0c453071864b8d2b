shows: Callers of three sites talk, and the node of their conference dies. Callers of other nodes hear nothing of it.
sites: {a: 3, b: 1, c: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 moderator at a, 1 speaker at a, 2 speakers at b, 2 speakers at c
lasts: 30s
faults:
  - at 10s: kill focus of red
expect:
  calm: 200ms
