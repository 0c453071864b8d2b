shows: Agents answer just as the node of their queued callers crashes or stalls. They are connected after the failover.
sites: {a: 3}
users:
  endpoints:
    out1: outside at a-1
    out2: outside at a-1
    out3: outside at a-1
    ann: acme at a-2 via nat
    bob: brio at a-3 via tcp
    eve: cato at a-3
  episodes:
    - at 2s: out1 queues for ann, 2s, ann answers, 7s, out1 hangs up
    - at 2s: out2 queues for bob, 2.2s, bob answers, 7s, out2 hangs up
    - at 20s: out3 queues for eve, 2s, eve answers, 7s, out3 hangs up
lasts: 34s
faults:
  - at 4s for 7s: kill a-1
  - at 22s for 8s: freeze a-1
