shows: DNS fails at a site. Its existing connections keep working.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
  blue:
    home: b
    callers: 1 speaker at a, 1 speaker at b
    stay: 8s to 15s
lasts: 50s
faults:
  - at 10s for 20s: names a, silent
