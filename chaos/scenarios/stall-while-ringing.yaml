shows: Nodes stall for seconds while calls ring, and as they are answered. All calls go on.
sites: {a: 3}
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-2 via nat
    cleo: acme at a-1 via nat
    dan: acme at a-2
    eve: acme at a-2
    fay: acme at a-1
    gus: acme at a-1
    hal: globex at a-1
    ida: acme at a-1
    out: outside at a-2
    far: outside at a-2
    near: outside at a-1
  episodes:
    - at 2s: ann dials out, 6s, out answers, 4s, ann hangs up
    - at 2s: bob dials cleo, 2s, cleo answers, 8s, bob hangs up
    - at 2s: near dials dan, 2s, dan answers, 8s, dan hangs up
    - at 2s: hal dials ida, 2s, ida answers, 8s, hal hangs up
    - at 2s: eve dials fay, 8s, fay answers, 3s, fay hangs up
    - at 18s: gus dials far, far answers, 8s, gus hangs up
    - at 32s: near dials dan, 8s, dan answers, 3s, dan hangs up
    - at 32s: bob dials cleo, 4s, cleo answers, 8s, bob hangs up
    - at 32s: ann dials out, 4s, out answers, 8s, ann hangs up
lasts: 48s
faults:
  - at 4s for 2s: freeze a-1
  - at 18s for 2s, 5ms after somebody answers: freeze a-1
  - at 34s for 4s: freeze a-1
