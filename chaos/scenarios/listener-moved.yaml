shows: The focus crashes while some callers only listen. They hear the others again, and are never heard.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 moderators at a, 2 listeners at a, 1 listener at b
lasts: 40s
faults:
  - at 10s for 15s: kill focus of red
