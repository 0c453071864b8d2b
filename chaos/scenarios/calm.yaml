shows: Nothing fails. The gaps of this run are those of the test machine.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
  blue:
    home: b
    callers: 1 moderator at b, 1 listener at a
  green:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    stay: 5s to 10s
lasts: 20s
