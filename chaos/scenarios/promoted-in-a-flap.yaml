shows: A lagging replica is promoted while the link flaps, so that some nodes lose nothing of their own. None accepts a revoked token.
sites: {a: 3, b: 1}
wan: delay 40ms
database: {replica: b}
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
users:
  random: 24
payments: every 3s
lasts: 1m10s
faults:
  - at 20s for 14s: flap a db, every 3s
  - at 20s for 14s: flap a b, every 3s
  - at 26s for 4s: lag
  - at 29s: promote, after 3s
expect:
  rest: 3m
