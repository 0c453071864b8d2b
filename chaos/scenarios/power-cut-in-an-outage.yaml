shows: The focus loses power during a database outage. Every charge was on its disk.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a
  blue:
    home: a
    callers: 2 speakers at a
    stay: 4s to 8s
    times: 3
lasts: 1m
faults:
  - at 5s for 40s: cut db
  - at 25s for 10s: power-cut focus of red
