shows: Two nodes of a site lose each other, in both directions and then in one. The third reaches both.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 4 speakers at a
  blue:
    home: a
    callers: 2 speakers at a
    stay: 8s to 15s
lasts: 1m20s
faults:
  - at 5s for 20s: part a-1 a-2
  - at 45s for 20s: part a-1 to a-2
