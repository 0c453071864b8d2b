shows: The focus gets a fifth of its CPU time, as on an overcommitted machine.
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
  - at 10s for 20s: starve focus of red, to 20%
