shows: All nodes crash. Afterwards each stay has one record, and new calls work.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    stay: 20s to 30s
lasts: 1m
faults:
  - at 15s for 5s: kill a b
expect:
  lost: [a, b]
