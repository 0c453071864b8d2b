shows: All nodes of a room's home site crash and lose their disks. Their new epochs are above those in the database.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 1 speaker at b
    stay: 8s to 15s
    times: 2
lasts: 1m10s
faults:
  - at 15s for 10s: kill a, new disk
expect:
  lost: [a]
