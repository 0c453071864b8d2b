shows: A room's home site is partitioned. The other site's callers continue in a local conference, and later newcomers join the main one.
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
