shows: Callers come and go while the focus is frozen. Those who have left are not counted as speakers.
sites: {a: 3, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 4 speakers at a, 2 speakers at b
    stay: 6s to 14s
    times: 3
lasts: 1m40s
faults:
  - at 15s for 12s: freeze focus of red
  - at 50s for 12s: freeze focus of red
  - at 1m20s for 6s: freeze a-2
