shows: All clocks of a site are a minute ahead, while callers come and go and the site is partitioned.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
    stay: 10s to 20s
lasts: 50s
faults:
  - at 5s for 40s: clock a, ahead 1m
  - at 15s for 15s: cut a b
