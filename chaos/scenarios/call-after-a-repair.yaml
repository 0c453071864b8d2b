shows: Callers who come just after a partition meet in one conference, whichever site they call.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    from: 19s
lasts: 34s
faults:
  - at 5s for 10s: cut a b
