shows: Callers of three sites talk, mute and hold while the focus loses power.
sites: {a: 3, b: 1, c: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 moderator at a, 1 speaker at a, 4 speakers at b, 2 speakers at c
    pauses:
      - at 4s for 13s: caller 1 mutes
      - at 4s for 13s: caller 2 holds
      - at 4s for 6s: caller 5 mutes
      - at 4s for 6.3s: caller 6 holds
      - at 10s for 6s: caller 7 mutes
      - at 10.3s for 6s: caller 8 holds
lasts: 30s
faults:
  - at 10s: power-cut focus of red
expect:
  calm: 200ms
