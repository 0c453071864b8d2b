shows: Parked calls are retrieved at another node while their own begins to drain. The music stops at once.
sites: {a: 2}
users:
  endpoints:
    out1: outside at a-1
    ann1: acme at a-1
    bob1: acme at a-2
    out2: outside at a-1
    ann2: acme at a-1
    bob2: acme at a-2
    out3: outside at a-1
    ann3: acme at a-1
    bob3: acme at a-2
    out4: outside at a-1
    ann4: acme at a-1
    bob4: acme at a-2
  episodes:
    - at 1s: out1 dials ann1, ann1 answers, ann1 parks, 3s, bob1 retrieves, 4s, out1 hangs up
    - at 1s: out2 dials ann2, ann2 answers, ann2 parks, 3.2s, bob2 retrieves, 4s, out2 hangs up
    - at 1s: out3 dials ann3, ann3 answers, ann3 parks, 3.4s, bob3 retrieves, 4s, out3 hangs up
    - at 1s: out4 dials ann4, ann4 answers, ann4 parks, 3.6s, bob4 retrieves, 4s, out4 hangs up
lasts: 16s
faults:
  - at 7.5s for 6s: drain a-1
