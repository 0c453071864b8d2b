shows: A node restarts nine seconds after a crash, under random users. New calls work as soon as it is back.
sites: {a: 3, b: 1}
wan: delay 20ms
users:
  random: 24
lasts: 1m
faults:
  - at 10s for 9s: kill a-3
