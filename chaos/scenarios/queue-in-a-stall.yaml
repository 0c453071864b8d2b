shows: A node stalls while its queued caller rings an agent. The agent's phone stops ringing before it is answered in vain.
sites: {a: 3}
users:
  endpoints:
    out: outside at a-1
    ann: acme at a-2
  episodes:
    - at 2s: out queues for ann, 5s, ann answers, 4s, out hangs up
lasts: 25s
faults:
  - at 4s for 4s: freeze a-1
