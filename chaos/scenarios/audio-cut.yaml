shows: RTP between two sites is lost in one direction, while everything else passes. Callers and newcomers get local conferences.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: b
    callers: 2 speakers at a, 2 speakers at b
  green:
    home: a
    callers: 3 speakers at a, 3 speakers at b
    stay: 8s to 14s
lasts: 1m40s
faults:
  - at 10s for 1m10s: cut b to a, only rtp
