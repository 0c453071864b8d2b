shows: A conference moves while SIP between two sites is lost. The other site continues in a local conference.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 2 speakers at b
lasts: 35s
faults:
  - at 3s: cut a b, only sip
  - at 5s: stop focus of red
