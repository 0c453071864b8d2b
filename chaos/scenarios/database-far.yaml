shows: The database is 80 ms away, and three sites each take 20 short calls a second on one account.
sites: {a: 1, b: 1, c: 1}
wan: delay 40ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b, 1 speaker at c
load: {rate: 20, rooms: 100, stay: 3s}
lasts: 1m
