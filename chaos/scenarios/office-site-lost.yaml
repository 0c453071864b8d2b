shows: Parked, held and queued calls, and calls between customers, go on after their site has died.
sites: {a: 1, b: 2, c: 1}
wan: delay 40ms
standby-sites: true
users:
  endpoints:
    ann: acme at a-1
    bob: acme at c-1
    cy: acme at a-1 via tls
    dan: brio at a-1 via proxy
    eve: brio at a-1, session timer
    fay: cato at b-1
    gus: cato at a-1
    out: outside at a-1 via trunk
    out2: outside at a-1
    out3: outside at a-1 via proxy
  episodes:
    - at 1s: out dials ann, ann answers, ann parks, 20s, bob retrieves, 20s, out hangs up
    - at 1s: cy dials dan, dan answers, 45s, cy hangs up
    - at 1s: eve dials out2, out2 answers, eve holds, 20s, eve resumes, 20s, eve hangs up
    - at 1s: out3 queues for fay, fay answers, 22s, fay transfers to gus, gus answers, 20s, gus hangs up
lasts: 55s
faults:
  - at 10s for 25s: kill a
