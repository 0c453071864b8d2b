shows: A call between two sites is parked just after their firewall has lost its connection state.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1
  episodes:
    - at 1s: out dials ann, ann answers, 3s, ann parks, 3s, out hangs up
lasts: 14s
faults:
  - at 5.7s: forget a b
