shows: Nodes crash in the milliseconds in which they answer a call. A caller who has got the answer keeps the call.
sites: {a: 3}
users:
  endpoints:
    ann: acme at a-1
    bob: brio at a-2
    eve: cato at a-3
    out1: outside at a-2
    out2: outside at a-3
    out3: outside at a-1
  episodes:
    - at 2s: ann joins the room of ann, 5s, out1 joins the room of ann, out1 hangs up, ann hangs up
    - at 22s: bob joins the room of bob, 5s, out2 joins the room of bob, out2 hangs up, bob hangs up
    - at 42s: eve joins the room of eve, 5s, out3 joins the room of eve, out3 hangs up, eve hangs up
lasts: 1m
faults:
  - at 1s for 13s, 5ms after somebody joins the room of: kill a-1
  - at 21s for 13s, 20ms after somebody joins the room of: kill a-2
  - at 41s for 13s, 50ms after somebody joins the room of: kill a-3
