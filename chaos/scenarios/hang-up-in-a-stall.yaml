shows: A phone hangs up while its node stalls, and its BYE is lost. The other party's call is charged until the stall began.
sites: {a: 1, b: 1}
wan: delay 20ms
service-addresses: true
users:
  endpoints:
    bob: acme at b-1 via nat
    out: outside at a-1
    cat: acme at b-1
    zoe: brio at a-1
  episodes:
    - at 1s: out dials bob, bob answers, 6s, bob hangs up
    - at 1s: cat dials zoe, zoe answers, 13s, cat hangs up
lasts: 35s
faults:
  - at 7s for 12s: freeze b-1
