shows: Two of a site's three nodes crash. The last one still takes calls.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a, 1 speaker at b
  blue:
    home: a
    callers: 2 speakers at a
    stay: 8s to 15s
lasts: 1m10s
faults:
  - at 10s for 20s: kill a-1 a-2
expect:
  lost: [a]
