shows: The database reports conflicts and loses acknowledgements, is slow, and refuses connections. Each stay has one record.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
  blue:
    home: b
    callers: 1 speaker at a, 2 speakers at b
    stay: 5s to 10s
lasts: 1m40s
faults:
  - at 5s for 25s: database, conflict 20%, doubt 10%
  - at 35s for 20s: database, slow 400ms
  - at 1m5s for 20s: database, refuse
