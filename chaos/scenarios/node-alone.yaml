shows: A node is partitioned from the rest of its site, while callers and the other site reach it. It gives no stale focus.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    stay: 4s to 10s
    times: 4
lasts: 1m
faults:
  - at 10s for 25s: part a-1 a-2
  - at 10s for 25s: part a-1 a-3
