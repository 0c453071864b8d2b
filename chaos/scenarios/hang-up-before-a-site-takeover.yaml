shows: Users hang up in a partition, and the standby site then tries its outdated copies of their calls. Their lamps stay dark.
sites: {a: 1, b: 1}
wan: delay 20ms
standby-sites: true
users:
  endpoints:
    ann: acme at a-1 via nat
    bob: acme at a-1 via tls
    cat: acme at a-1
    dan: acme at b-1
  episodes:
    - at 1s: ann joins the room of ann, bob joins the room of ann, 8s, bob hangs up, ann hangs up
lasts: 40s
faults:
  - at 12s for 20s: cut a db
  - at 12s for 20s: cut a b
