shows: A node with callers, which is not the focus, crashes. Its calls fail over.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at a via trunk, 2 speakers at a via proxy, 1 speaker at b via tls
lasts: 40s
faults:
  - at 10s for 15s: kill neighbour of red
