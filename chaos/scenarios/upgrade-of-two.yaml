shows: A site of two nodes is upgraded. Calls that must move wait while the voter is away.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    stay: 10s to 20s
lasts: 1m10s
faults:
  - at 10s: upgrade a
expect:
  upgrade: 6s
