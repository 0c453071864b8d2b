shows: Large RPC messages between two sites are lost, so one misses roster updates. Its callers continue in a local conference.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
    stay: 8s to 40s
lasts: 50s
faults:
  - at 5s for 35s: impair a to b, packets up to 1000, only rpc
