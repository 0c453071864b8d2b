shows: Only SIP between the sites is lost. Live calls go on, and newcomers get a local conference.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: b
    callers: 1 speaker at a, 1 speaker at b
    stay: 8s to 15s
lasts: 50s
faults:
  - at 10s for 20s: cut a b, only sip
