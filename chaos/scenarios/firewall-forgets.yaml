shows: Firewalls between the sites and before the database lose their connection state. New connections pass.
sites: {a: 1, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: a
    callers: 1 speaker at a, 3 speakers at b
    stay: 5s to 9s
lasts: 1m20s
faults:
  - at 10s: forget a b
  - at 20s: forget a db
  - at 35s: forget a b
  - at 50s: forget db
