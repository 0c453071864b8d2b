shows: The keys are rotated as a short cut ends, without the site beyond it. That site catches up within seconds.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
lasts: 35s
faults:
  - at 5s for 6s: cut a b
  - at 10s: rotate-keys
