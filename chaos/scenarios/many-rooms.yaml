shows: Forty rooms have three callers each, and a node crashes.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    times: 40
pace: 20
lasts: 40s
faults:
  - at 10s for 15s: kill a-1
