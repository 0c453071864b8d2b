shows: The disk of the focus is slow, full, and read-only. Its calls go on.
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
lasts: 1m35s
faults:
  - at 5s for 15s: disk focus of red, slow 300ms
  - at 30s for 15s: disk focus of red, full
  - at 1m for 15s: disk focus of red, read-only
