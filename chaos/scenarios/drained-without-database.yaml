shows: Nodes are drained during a database outage. Their conferences move without a gap.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    times: 3
lasts: 1m
faults:
  - at 5s for 45s: database, refuse
  - at 10s for 8s: drain a-1
  - at 20s for 8s: drain a-2
  - at 30s for 8s: drain a-3
