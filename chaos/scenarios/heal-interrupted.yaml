shows: A link fails again during its hold-down.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
lasts: 1m10s
faults:
  - at 10s for 10s: cut a b
  - at 26s for 10s: cut a b
