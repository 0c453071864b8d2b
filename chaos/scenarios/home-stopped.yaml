shows: The only node of the rooms' home site stops. The callers of the other site get audio all the time, and meet in local conferences.
sites: {a: 3, b: 1}
wan: delay 20ms, jitter 10ms
rooms:
  red:
    home: b
    callers: 3 speakers at a
  blue:
    home: b
    callers: 3 speakers at a
lasts: 25s
faults:
  - at 5s for 10s: stop b-1
