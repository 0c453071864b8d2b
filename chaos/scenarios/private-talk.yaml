shows: Two callers of different sites talk in private while the focus crashes. Nobody else hears them.
sites: {a: 3, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 3 speakers at b
    private: 6s
lasts: 30s
faults:
  - at 12s: kill focus of red
