shows: Lamps work while their site is lost, return to it after its restart, and show its calls in a later partition.
sites: {a: 1, b: 1}
wan: delay 40ms
standby-sites: true
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-1 via nat
    cy: acme at a-1 via tcp
    dan: acme at a-1 via proxy
    eve: acme at b-1
    out: outside at a-1
    out2: outside at b-1
  episodes:
    - at 14s: out2 dials eve, eve answers, 3s, out2 hangs up
    - at 52s: out2 dials dan, dan answers, 3s, out2 hangs up
    - at 56s: out dials ann, ann answers, 6s, out hangs up
    - at 1m6s: out dials dan, dan answers, 3s, out hangs up
lasts: 1m18s
faults:
  - at 3s for 18s: kill a
  - at 1m2s for 12s: cut a b
