shows: The focus crashes, and after the failover the next one does.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a, 1 speaker at b
lasts: 1m10s
faults:
  - at 10s for 10s: kill focus of red
  - at 40s for 10s: kill focus of red
