shows: Two languages are interpreted across two sites, through a crash of the focus and a partition. Only its listeners hear a channel.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a, 4 speakers at b
    split: 3s
    places: main, interprets es, hears fr, main, hears es, interprets fr, hears fr
    bridge: true
lasts: 1m15s
faults:
  - at 20s: kill focus of red
  - at 35s for 15s: cut a b
