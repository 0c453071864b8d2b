shows: The focus crashes, and after the failover the next one does. Callers who only listen are never heard.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 moderators at a, 2 listeners at a, 1 moderator at b, 1 listener at b
lasts: 1m10s
faults:
  - at 10s for 10s: kill focus of red
  - at 40s for 10s: kill focus of red
