shows: The clock of the focus is a minute ahead. Audio and charges are not affected.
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
lasts: 40s
faults:
  - at 10s for 15s: clock focus of red, ahead 1m
