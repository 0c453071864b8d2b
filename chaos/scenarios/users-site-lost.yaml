shows: A site dies together with the database's primary, and random users talk on at its standby site.
sites: {a: 3, b: 1, c: 1}
wan: delay 40ms
database: {primary: a, replica: b}
standby-sites: true
rooms:
  red:
    home: a
    callers: 1 speaker at a via trunk from public, 1 speaker at c
users:
  random: 24
payments: every 3s
lasts: 1m30s
faults:
  - at 25s for 6s: lag
  - at 30s for 30s: kill a
  - at 30s: promote, after 10s
expect:
  rest: 3m
