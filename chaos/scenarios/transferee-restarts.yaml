shows: The only node of a transferred caller restarts while the target rings. The target never talks to the transferor.
sites: {a: 1, b: 1}
wan: delay 20ms
service-addresses: true
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1 via tls
    bob: acme at a-1 via nat
  episodes:
    - at 1s: out dials ann, ann answers, 3s, ann transfers to bob, 2s, bob answers, 3s, bob hangs up
lasts: 25s
faults:
  - at 3s for 1s, 500ms after somebody transfers to: power-cut b-1
