shows: The home site is partitioned, and then its focus crashes.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
lasts: 1m10s
faults:
  - at 10s for 30s: cut a b
  - at 20s for 15s: kill focus of red
