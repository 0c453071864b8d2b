shows: Two sites are partitioned, and both reach a third. That one stays in the main conference.
sites: {a: 1, b: 1, c: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at b, 1 speaker at c
lasts: 50s
faults:
  - at 10s for 20s: cut a b
