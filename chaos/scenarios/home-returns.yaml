shows: Callers keep arriving while a partition from their room's home heals. They go there only when it has answered for 2 s.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at b
    stay: 1s to 3s
    times: 8
pace: 10
lasts: 40s
faults:
  - at 5s for 20s: cut a b
