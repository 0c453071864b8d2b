shows: A partition takes the moderator away from its guests. They are released after the grace time.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 moderator at a, 2 speakers at b
    grace: 10s
lasts: 30s
faults:
  - at 5s: cut a b
