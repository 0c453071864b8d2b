shows: All nodes of a room's home site crash. Its calls drop, and those of the other site continue.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 3 speakers at b
    stay: 40s to 1m
lasts: 1m30s
faults:
  - at 10s for 20s: kill a
expect:
  lost: [a]
