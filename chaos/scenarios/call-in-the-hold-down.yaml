shows: After a link has flapped, a parked call is retrieved from the other site, which is still in its hold-down.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: acme at b-1
    out1: outside at a-1
  episodes:
    - at 39s patiently: out1 dials ann, ann answers, ann parks, bob retrieves, 7s, bob hangs up
lasts: 55s
faults:
  - at 1s for 7s: cut a b
  - at 13s for 7s: cut a b
  - at 25s for 7s: cut a b
