shows: The operator drains a site. Its rooms get another home, and return when it is back in service.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    stay: 8s to 15s
lasts: 1m
faults:
  - at 10s for 25s: drain a
