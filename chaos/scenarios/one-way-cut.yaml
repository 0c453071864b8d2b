shows: Packets between two sites are lost in one direction. Each gets a local conference for the rooms of the other.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: b
    callers: 2 speakers at a, 2 speakers at b
lasts: 50s
faults:
  - at 10s for 20s: cut a to b
