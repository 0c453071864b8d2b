shows: Large packets are lost, as on a path with a wrong MTU and no ICMP, and meetings stay together.
sites: {a: 1, b: 1}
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
  episodes:
    - at 2s: ann joins the room of ann, bob joins the room of ann, 30s, bob hangs up, ann hangs up
lasts: 50s
faults:
  - at 10s for 20s: impair a b, packets up to 1000
