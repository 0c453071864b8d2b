shows: A parked call is retrieved from another site while SIP between the sites is blocked. The two talk after the repair.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1
  episodes:
    - at 1s: out dials ann, ann answers, 1s, ann parks, 3s, ann retrieves, 20s, out hangs up
lasts: 28s
faults:
  - at 6s for 12s: cut a b, only sip
