shows: Calls go on after their site's only node has been down, and then frozen. Both outages are free.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at b-1
    bob: brio at b-1
    cat: cato at a-1
    dan: dora at b-1
    near: outside at b-1
    far: outside at a-1
  episodes:
    - at 1s: near dials ann, ann answers, 55s, near hangs up
    - at 1s: far dials bob, bob answers, 55s, far hangs up
    - at 1s: cat dials dan, dan answers, 55s, cat hangs up
lasts: 1m5s
faults:
  - at 7s for 15s: kill b-1
  - at 35s for 13s: freeze b-1
