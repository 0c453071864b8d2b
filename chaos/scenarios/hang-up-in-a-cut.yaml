shows: Called users hang up during a partition. The calls are charged until the partition began.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-1 via nat
    out1: outside at b-1
    out2: outside at b-1
  episodes:
    - at 1s: out1 dials ann, ann answers, ann holds, 7s, ann hangs up
    - at 1s: out2 dials bob, bob answers, 8s, bob hangs up
lasts: 30s
faults:
  - at 7s for 13s: cut a b
