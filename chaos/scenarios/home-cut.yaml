shows: A room's home site is cut off. Its callers elsewhere talk on among themselves, newcomers join them, and after the heal newcomers go home.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: a
    callers: 1 speaker at a, 2 speakers at b
    stay: 5s to 9s
lasts: 1m30s
faults:
  - at 10s for 30s: cut a b
expect:
  calm: 200ms
