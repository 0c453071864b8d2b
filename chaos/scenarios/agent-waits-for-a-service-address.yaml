shows: Agents answer as the node of their queued callers crashes. They wait until the callers have followed its service address.
sites: {a: 3, b: 1}
wan: delay 20ms
service-addresses: true
users:
  endpoints:
    out1: outside at a-1 via trunk
    out2: outside at a-1 via trunk
    out3: outside at b-1
    ann: acme at b-1 via tcp
    bob: brio at a-2
  episodes:
    - at 2s: out1 queues for ann, 2s, ann answers, 3s, ann transfers to out3, out3 answers, 3s, out1 hangs up
    - at 2s: out2 queues for bob, 2s, bob answers, 9s, out2 hangs up
lasts: 18s
faults:
  - at 4s for 1s: kill a-1
expect:
  kill: 6s
