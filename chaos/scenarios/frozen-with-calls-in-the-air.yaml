shows: A node freezes while its callers join and leave rooms of a site that SIP does not reach. Nothing leaks.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a
  blue:
    home: b
    callers: 2 speakers at a
    stay: 3s to 6s
    times: 5
lasts: 40s
faults:
  - at 5s for 15s: cut a, only sip
  - at 10s for 15s: freeze focus of red
expect:
  rest: 30s
