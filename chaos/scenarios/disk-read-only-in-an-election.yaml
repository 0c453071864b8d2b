shows: A node's disk turns read-only before its site elects a leader. The node goes on without a vote.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 6 speakers at a
  blue:
    home: a
    callers: 3 speakers at a
    stay: 8s to 15s
lasts: 1m
faults:
  - at 10s for 40s: disk a-3, read-only
  - at 15s for 2s: freeze a-1
expect:
  disk: 3s
