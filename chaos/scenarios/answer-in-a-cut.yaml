shows: Callees answer during a long cut, or just before it. They wait, and are connected when the link is back.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out1: outside at a-1
    out2: outside at a-1
    out3: outside at a-1
    out4: outside at a-1
    ann: acme at b-1
    bob: brio at b-1 via tcp
    eve: cato at b-1
    joe: cato at a-1
    kim: cato at b-1
  episodes:
    - at 6s: out1 queues for ann, 2s, ann answers, 36s, out1 hangs up
    - at 6s: out2 queues for bob, 3s, bob answers, 35s, out2 hangs up
    - at 3s: out3 calls the menu of eve, 3s, out3 presses a key, 3s, eve answers, 35s, out3 hangs up
    - at 1s: out4 dials joe, joe answers, joe transfers to kim, joe hangs up, 4s, kim answers, 34s, out4 hangs up
lasts: 48s
faults:
  - at 7s for 27s, 70ms after somebody answers: cut a b
