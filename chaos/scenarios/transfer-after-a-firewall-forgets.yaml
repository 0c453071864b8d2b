shows: A call between two sites is parked, and another one dialled, just after their firewall has lost its connection state.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1
    bob: brio at a-1
    eve: brio at b-1
  episodes:
    - at 5.75s: bob dials eve, eve answers, 2s, bob hangs up
    - at 1s: out dials ann, ann answers, 3s, ann parks, 3s, out hangs up
lasts: 14s
faults:
  - at 5.7s: forget a b
