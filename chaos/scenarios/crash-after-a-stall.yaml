shows: Callers hang up while their node stalls, one before its keys are read, and the node crashes later. Nobody pays after the stall began.
sites: {a: 1, b: 1}
wan: delay 20ms
service-addresses: true
users:
  endpoints:
    ann: acme at a-1
    out: outside at b-1
    bob: brio at b-1
    far: outside at b-1
  episodes:
    - at 1s: ann joins the room of ann, out joins the room of ann, 4s, out hangs up, 34s, ann hangs up
    - at 1s: bob joins the room of bob, 4s, far joins the room of bob, far hangs up, bob hangs up
lasts: 50s
faults:
  - at 6s for 19s, 200ms after somebody joins the room of: freeze b-1
  - at 36s for 3s: power-cut b-1
