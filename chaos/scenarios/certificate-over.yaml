shows: A node's certificate expires and is renewed. The node rejoins by itself.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 4 speakers at a
  blue:
    home: a
    callers: 2 speakers at a
    stay: 8s to 15s
lasts: 1m10s
faults:
  - at 10s for 20s: expire a-1
