shows: An agent answers a queued caller of another site just as the link is cut. They are connected when it is back.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at a-1
    ann: acme at b-1
    bob: acme at b-1
  episodes:
    - at 2s: out queues for ann, 2s, ann answers, 10s, out hangs up
lasts: 18s
faults:
  - at 2s for 3s, 0s after somebody answers: cut a b
