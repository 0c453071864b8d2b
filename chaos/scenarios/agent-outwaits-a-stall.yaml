shows: An agent answers as the node of its queued caller stalls for 8 s, in a site that cannot fail over. They are connected at the thaw.
sites: {a: 2}
users:
  endpoints:
    out: outside at a-1
    ann: acme at a-2
  episodes:
    - at 2s: out queues for ann, 2.3s, ann answers, 12s, out hangs up
lasts: 28s
faults:
  - at 4s for 8s: freeze a-1
