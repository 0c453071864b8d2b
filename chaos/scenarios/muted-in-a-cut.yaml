shows: Callers mute themselves just after a partition has begun. They stay muted in the local conference.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at b
    mute: 5.2s
  blue:
    home: a
    callers: 2 speakers at b
    mute: 5.5s
  green:
    home: a
    callers: 2 speakers at b
    mute: 6s
lasts: 20s
faults:
  - at 5s: cut a b
