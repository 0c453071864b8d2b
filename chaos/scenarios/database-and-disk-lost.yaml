shows: A node loses its disk during a lagging promotion, and a backup is restored. Its money comes back from another site.
sites: {a: 1, b: 2}
wan: delay 20ms
database: {replica: b}
rooms:
  red:
    home: b
    callers: 2 speakers at b
users:
  prices: every 5s
  endpoints:
    ann: acme at a-1
    bob: acme at a-1
    out: outside at a-1
    dan: acme at a-1
    near: outside at a-1
    eve: acme at a-1
    next: outside at a-1
    cleo: acme at b-1
    far: outside at b-2
  episodes:
    - at 10s: out dials ann, ann answers, 3s, out hangs up
    - at 12s: far dials cleo, cleo answers, 25s, far hangs up
    - at 18s: bob dials out, out answers, 3s, bob hangs up
    - at 3s: dan dials near, near answers, 40s, dan hangs up
    - at 20s: eve dials next, next answers, 40s, eve hangs up
payments: every 1s
lasts: 1m40s
faults:
  - at 5s: backup
  - at 8s for 23s: lag
  - at 30s for 20s: kill a-1, new disk
  - at 30s: promote, after 3s
  - at 1m10s: restore, dump
