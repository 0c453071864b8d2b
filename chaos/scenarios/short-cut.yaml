shows: Two sites are partitioned for some seconds. Their callers are together again after it, with either policy.
sites: {a: 2, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a via nat, 1 speaker at a via trunk, 1 speaker at b via nat from public, 1 speaker at b via tls
  blue:
    home: a
    callers: 2 speakers at a, 2 speakers at b
    bridge: true
lasts: 45s
faults:
  - at 10s for 12s: cut a b
expect:
  calm: 200ms
