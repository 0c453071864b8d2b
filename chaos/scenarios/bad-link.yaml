shows: A link has 200 ms of delay and 5 % loss, and then duplicates and reorders packets. No site counts as down.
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
lasts: 1m5s
faults:
  - at 5s for 30s: impair a b, delay 100ms, jitter 20ms, loss 5%
  - at 40s for 15s: impair a b, jitter 15ms, duplicate 5%, reorder 5%
