shows: Video phones hold, talk in private and wait for a moderator while a node crashes. They neither see nor are seen.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
    private: 6s
    video: true
  green:
    home: a
    callers: 1 speaker at a, 1 speaker at b
    video: true
    pauses:
      - at 4s for 16s: caller 2 holds
  blue:
    home: b
    callers: 2 speakers at b
    video: true
    grace: 1m30s
lasts: 30s
faults:
  - at 12s: kill focus of red
