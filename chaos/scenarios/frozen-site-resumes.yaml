shows: A frozen site resumes. Calls at its standby site go on.
sites: {a: 3, b: 1}
wan: delay 40ms
standby-sites: true
service-addresses: true
rooms:
  red:
    home: a
    callers: 2 speakers at a from public, 2 speakers at b from public
users:
  endpoints:
    ann: acme at b-1
    bob: acme at b-1
    cat: acme at a-1
    dan: acme at a-2
    eve: acme at a-3
    fay: acme at a-1
  episodes:
    - at 1s: ann dials bob, bob answers, 32s, bob hangs up
    - at 1s: cat dials dan, dan answers, 32s, dan hangs up
    - at 1s: eve dials fay, fay answers, 32s, fay hangs up
payments: every 3s
lasts: 38s
faults:
  - at 8s for 20s: freeze a
