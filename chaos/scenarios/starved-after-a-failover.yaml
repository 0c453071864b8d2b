shows: Calls that have just failed over are shed when their new node lacks CPU time.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 6 speakers at a
lasts: 50s
faults:
  - at 8s for 4s: kill a-1
  - at 25s for 20s: starve a-2, to 10%
