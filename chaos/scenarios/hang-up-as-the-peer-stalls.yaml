shows: Callees hang up just after their callers' node has stalled. The callers are released, although they fail over.
sites: {a: 3}
users:
  endpoints:
    out1: outside at a-3 via proxy
    bob1: acme at a-1 via nat
    out2: outside at a-3
    bob2: acme at a-1 via nat
    ann3: acme at a-3 via proxy
    bob3: acme at a-1 via nat
    ann4: acme at a-3 via nat
    bob4: acme at a-1 via nat
    out5: outside at a-1 via proxy
    bob5: acme at a-2 via nat
    out6: outside at a-1
    bob6: acme at a-2 via nat
    ann7: acme at a-1 via proxy
    bob7: acme at a-2 via nat
    ann8: acme at a-1 via nat
    bob8: acme at a-2 via nat
  episodes:
    - at 1s: out1 dials bob1, bob1 answers, 5s, bob1 hangs up
    - at 1s: out2 dials bob2, bob2 answers, 5s, bob2 hangs up
    - at 1s: ann3 dials bob3, bob3 answers, 5s, bob3 hangs up
    - at 1s: ann4 dials bob4, bob4 answers, 5s, bob4 hangs up
    - at 16s: out5 dials bob5, bob5 answers, 5s, bob5 hangs up
    - at 16s: out6 dials bob6, bob6 answers, 5s, bob6 hangs up
    - at 16s: ann7 dials bob7, bob7 answers, 5s, bob7 hangs up
    - at 16s: ann8 dials bob8, bob8 answers, 5s, bob8 hangs up
lasts: 30s
faults:
  - at 7.5s for 2s: freeze a-3
  - at 22.5s for 2s: freeze a-1
