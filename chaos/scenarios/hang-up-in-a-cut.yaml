shows: Users hang up during a partition, also in calls between customers. The calls are charged until the partition began.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-1 via nat
    cat: acme at a-1
    zoe: brio at b-1
    out1: outside at b-1
    out2: outside at b-1
    out3: outside at a-1
  episodes:
    - at 1s: out1 dials ann, ann answers, ann holds, 8s, ann hangs up
    - at 1s: out2 dials bob, bob answers, 9s, bob hangs up
    - at 1s: cat dials zoe, zoe answers, cat transfers to out3, out3 answers, 11s, out3 hangs up
lasts: 30s
faults:
  - at 8s for 13s: cut a b
