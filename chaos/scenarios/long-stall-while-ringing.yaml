shows: A node stalls for longer than ringing calls wait, and some are answered meanwhile. They end, and cost nothing.
sites: {a: 3}
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-2 via nat
    cleo: acme at a-1 via nat
    dan: acme at a-2
    hal: globex at a-1
    ida: acme at a-1
    out: outside at a-2
    near: outside at a-1
  episodes:
    - at 2s: ann dials out, 6s, out answers, 4s, ann hangs up
    - at 2s: bob dials cleo, 2s, cleo answers, 8s, bob hangs up
    - at 2s: near dials dan, 2s, dan answers, 8s, dan hangs up
    - at 2s: hal dials ida, 2s, ida answers, 8s, hal hangs up
lasts: 25s
faults:
  - at 4s for 10s: freeze a-1
