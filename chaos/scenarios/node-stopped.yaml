shows: The focus stops gracefully. It hands its calls, conferences and service address over first.
sites: {a: 3}
wan: delay 20ms
service-addresses: true
rooms:
  red:
    home: a
    callers: 1 speaker at a, 3 speakers at a via nat, 1 speaker at a via trunk, 1 speaker at a via proxy
lasts: 40s
faults:
  - at 10s for 15s: stop focus of red
