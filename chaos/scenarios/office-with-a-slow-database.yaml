shows: The database is slow while the operator renames users. Answered calls have their audio at once all the same.
sites: {a: 2}
wan: delay 20ms
users:
  endpoints:
    out1: outside at a-1
    ann1: acme at a-1
    bob1: acme at a-2
    out2: outside at a-1
    ann2: acme at a-2
    bob2: acme at a-1
    out3: outside at a-2
    ann3: acme at a-2
    out4: outside at a-1
    eve: cato at a-1
  episodes:
    - at 1s: ann1 dials out1, out1 answers, 3s, ann1 parks, bob1 retrieves, 3s, out1 hangs up
    - at 6s: out2 dials ann2, bob2 picks up ann2, 3s, out2 hangs up
    - at 6s: out3 dials ann3, ann3 answers, 3s, out3 hangs up
    - at 1s: out4 dials eve, eve answers, operator renames eve, 9s, out4 hangs up
lasts: 20s
faults:
  - at 2s for 16s: database, slow 300ms
