shows: Callers pass opening hours and menus while their node crashes, and without the database.
sites: {a: 3}
users:
  endpoints:
    out1: outside at a-1
    out2: outside at a-1
    out3: outside at a-2
    ann: acme at a-2 via nat
    bob: brio at a-3 via tcp
    eve: cato at a-2
  episodes:
    - at 2s: out3 calls the menu of ann, out3 presses a key, ann answers, out3 hangs up
    - at 2s: out1 calls the menu of eve, 12s, out1 presses a key, eve answers, 3s, out1 hangs up
    - at 2s: out2 calls the menu of bob, out2 presses a key, 2.6s, bob answers, 9s, out2 hangs up
    - at 28s: out3 calls the menu of bob, out3 presses a key, bob answers, bob holds, bob resumes, out3 hangs up
lasts: 40s
faults:
  - at 6s for 10s: kill a-1
  - at 23s for 13s: cut db
