shows: Calls between two sites are parked, dialled and retrieved just as their firewall loses its connection state.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1
    bob: brio at a-1
    eve: brio at b-1
    cy: cato at a-1
    di: cato at b-1
  episodes:
    - at 5.75s: bob dials eve, eve answers, 2s, bob hangs up
    - at 1s: out dials ann, ann answers, 3s, ann parks, 3s, out hangs up
    - at 7s: cy dials di, di answers, 1s, di parks, 2s, di retrieves, 3s, di hangs up
    - at 18s: bob dials eve, eve answers, 1s, eve parks, 2s, eve retrieves, 3s, eve hangs up
lasts: 28s
faults:
  - at 5.7s: forget a b
  - at 10s, 10ms after somebody retrieves: forget a b
  - at 21s, 46ms after somebody retrieves: forget a b
