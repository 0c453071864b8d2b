shows: The path to the database drops large packets, and calls do not wait for it.
sites: {a: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: brio at a-1
    cy: cato at a-1
    dan: dora at a-1
  episodes:
    - at 4s: ann dials bob, bob answers, ann hangs up
    - at 12s: cy dials dan, dan answers, cy hangs up
lasts: 30s
faults:
  - at 2s for 22s: impair db, packets up to 1000
