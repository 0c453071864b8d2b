shows: Random users call on a model of CockroachDB, with retry errors and commits in doubt. Each charge is booked once.
sites: {a: 2, b: 1}
wan: delay 20ms
database: {model: cockroachdb}
users:
  random: 16
  prices: every 8s
payments: every 2s
lasts: 1m10s
faults:
  - at 25s for 25s: database, conflict 20%, doubt 5%
