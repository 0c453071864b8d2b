shows: After a partition, the nodes of a local conference are drained and overloaded. Its callers stay together.
sites: {a: 1, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at b
lasts: 1m2s
faults:
  - at 5s for 10s: cut a b
  - at 35s for 6s: drain b-1
  - at 52s for 6s: starve b-2, to 5%
