shows: The node of a conference stands still, is replaced, and wakes. It does not disturb those who have been moved.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
lasts: 50s
faults:
  - at 10s for 20s: freeze focus of red
expect:
  calm: 200ms
