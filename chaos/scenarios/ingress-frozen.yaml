shows: A node that has taken calls stands still, is replaced, and wakes. The calls stay where they are.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at a via trunk, 2 speakers at a via proxy, 1 speaker at b via nat
lasts: 50s
faults:
  - at 10s for 20s: freeze neighbour of red
