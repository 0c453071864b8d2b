shows: A site's only node restarts without the other site and the database. A call between two customers is charged until the crash.
sites: {a: 1, b: 1}
wan: delay 20ms
database: {primary: a}
users:
  endpoints:
    ann: acme at b-1 via tcp
    bob: globex at b-1 via tcp
  episodes:
    - at 1s: ann dials bob, bob answers, 22s, bob hangs up
lasts: 50s
faults:
  - at 8s for 32s: cut a b
  - at 18s for 10s: kill b-1
