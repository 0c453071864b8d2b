shows: A node with callers freezes, its calls fail over, and it resumes. The calls stay at their new nodes.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at a via trunk, 2 speakers at a via proxy, 1 speaker at b via nat
lasts: 50s
faults:
  - at 10s for 20s: freeze neighbour of red
