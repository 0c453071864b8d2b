shows: Random users and operators go through a lagging promotion with a lost disk, and a restore. Every change stays in force.
sites: {a: 3, b: 1}
wan: delay 20ms
database: {replica: b}
users:
  random: 20
  prices: every 5s
payments: every 2s
lasts: 2m
faults:
  - at 10s for 26s: lag
  - at 35s for 15s: kill a-2, new disk
  - at 35s: promote, after 3s
  - at 1m10s: backup
  - at 1m35s: restore, dump
