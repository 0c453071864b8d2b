shows: A node crashes and returns with an empty disk. It gets its state from the others.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 4 speakers at a
  blue:
    home: a
    callers: 2 speakers at a
    stay: 8s to 15s
lasts: 50s
faults:
  - at 10s for 10s: kill focus of red, new disk
