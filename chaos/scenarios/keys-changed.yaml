shows: The cluster's keys are rotated while callers come and go.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
  blue:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    stay: 5s to 10s
lasts: 40s
faults:
  - at 10s: rotate-keys
