shows: Callers mute themselves just after their focus has crashed. They stay muted after the failover.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 3 speakers at a
    mute: 5.4s
lasts: 20s
faults:
  - at 5s for 10s: kill focus of red
