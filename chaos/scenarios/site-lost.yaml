shows: A site dies and returns. Its callers continue at its standby site, together with those of the other sites.
sites: {a: 1, b: 1, c: 1}
wan: delay 40ms
standby-sites: true
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b, 1 speaker at c
  blue:
    home: c
    callers: 1 speaker at a, 1 speaker at c
lasts: 50s
faults:
  - at 10s for 20s: kill a
