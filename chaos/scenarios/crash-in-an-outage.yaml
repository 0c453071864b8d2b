shows: A caller's node crashes while the callee's site is down. The call fails over, and is charged only until the site went down.
sites: {a: 3, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at b-1
    bob: acme at b-1
    out1: outside at a-1
    out2: outside at a-1
  episodes:
    - at 1s: out1 dials ann, ann answers, out1 holds, 22s, out1 hangs up
    - at 1s: out2 dials bob, bob answers, 23s, out2 hangs up
lasts: 40s
faults:
  - at 7s for 25s: kill b-1
  - at 16s for 18s: kill a-1
