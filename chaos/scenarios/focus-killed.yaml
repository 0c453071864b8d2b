shows: The focus crashes. Its callers are together again without redialling.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at a via proxy, 1 speaker at b via nat, 1 speaker at b via tls
lasts: 40s
faults:
  - at 10s for 15s: kill focus of red
expect:
  calm: 200ms
