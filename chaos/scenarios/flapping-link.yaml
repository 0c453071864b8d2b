shows: A link fails for 2.5 s in every 5 s. Callers hear their own site throughout, and the other one whenever the link is up.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
lasts: 1m
faults:
  - at 10s for 25s: flap a b, every 5s
