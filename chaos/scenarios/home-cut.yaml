shows: A room's home site is cut off. Its callers elsewhere talk on among themselves, newcomers join them, and after the heal newcomers go home.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at a via proxy, 1 speaker at b via nat, 1 speaker at b via tcp
  blue:
    home: a
    callers: 1 speaker at a, 2 speakers at b
    stay: 5s to 9s
lasts: 1m45s
faults:
  - at 10s for 45s: cut a b
expect:
  calm: 200ms
