shows: The operator drains the focus. Its conferences move without a gap.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a via nat, 1 speaker at a via tls, 1 speaker at a via trunk, 1 speaker at a via proxy
  blue:
    home: a
    callers: 2 speakers at a
    stay: 8s to 15s
lasts: 40s
faults:
  - at 10s for 15s: drain a-1
