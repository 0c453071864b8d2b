shows: Two sites lose each other while callers of both talk. When the cut is mended they are together again.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
    bridge: true
lasts: 45s
faults:
  - at 10s for 12s: cut a b
expect:
  calm: 200ms
