shows: Callers come and go within seconds, so that conferences end while others are joining them.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    stay: 1s to 3s
    times: 6
pace: 10
lasts: 40s
