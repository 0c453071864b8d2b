shows: Callers of another customer hang up while their site's only node is down, and then frozen. Neither outage is charged.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-1
    cat: acme at a-1
    dan: acme at a-1
    vic: brio at b-1 via tcp
    wes: brio at b-1 via tls
    yan: brio at b-1 via tcp
    zoe: brio at b-1 via tcp
  episodes:
    - at 1s: zoe dials ann, ann answers, ann parks, 8s, zoe hangs up
    - at 1s: yan dials bob, bob answers, 10s, yan hangs up
    - at 26s: vic dials cat, cat answers, 12s, vic hangs up
    - at 26s: wes dials dan, dan answers, 7s, dan holds, 2s, wes hangs up
lasts: 1m10s
faults:
  - at 7s for 10s: kill b-1
  - at 32s for 27s: freeze b-1
