shows: One site loses the database, and then all do. Calls go on, and each record arrives afterwards, once.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    stay: 8s to 15s
lasts: 1m20s
faults:
  - at 10s for 25s: cut a db
  - at 35s for 25s: cut db
