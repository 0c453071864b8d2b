shows: The moderator is partitioned from the home site, and returns in time. Callers mute and hold as the link fails and heals.
sites: {a: 1, b: 1, c: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 moderator at b, 4 speakers at b, 1 speaker at a, 1 speaker at c
    bridge: true
    grace: 30s
    pauses:
      - at 3s for 5s: caller 2 mutes
      - at 3s for 5.3s: caller 3 holds
      - at 8s for 14s: caller 4 mutes
      - at 8.3s for 14s: caller 5 holds
      - at 22s for 6s: caller 2 mutes
      - at 22.3s for 6s: caller 3 holds
lasts: 45s
faults:
  - at 8s for 12s: cut b a
