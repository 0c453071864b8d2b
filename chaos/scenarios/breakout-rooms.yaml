shows: Video phones of two sites are in breakout rooms through a crash of the focus and a partition. No room hears or sees another.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a, 4 speakers at b
    split: 3s
    places: main, room 1, room 2, main, room 1, room 1, room 2
    bridge: true
    video: true
lasts: 1m15s
faults:
  - at 20s: kill focus of red
  - at 35s for 15s: cut a b
