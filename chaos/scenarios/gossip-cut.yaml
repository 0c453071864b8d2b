shows: Only gossip between the sites is lost. The probes decide, so meetings, phones, lamps, park slots and queues keep working.
sites: {a: 2, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
  blue:
    home: b
    callers: 1 speaker at a, 1 speaker at b
    stay: 8s to 15s
users:
  endpoints:
    ann: acme at a-1
    bob: acme at b-1
    cat: acme at a-2
    dan: acme at b-1
    eve: brio at a-2
    fay: brio at b-1
    out1: outside at b-1
    out2: outside at a-1
  episodes:
    - at 1s: out1 dials ann, ann answers, ann parks, 18s, ann retrieves, out1 hangs up
    - at 15s: cat dials bob, bob answers, 2s, cat hangs up
    - at 16s: dan dials eve, eve answers, 2s, dan hangs up
    - at 17s: out2 queues for fay, fay answers, 2s, out2 hangs up
lasts: 50s
faults:
  - at 1s for 34s: cut a b, only gossip
