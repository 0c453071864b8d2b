shows: A node loses its site and the database, so nobody tells it that its rooms have a new focus. It seats no caller in the old ones.
sites: {a: 3}
rooms:
  red:
    home: a
    callers: 3 speakers at a
    stay: 3s to 7s
    times: 10
pace: 10
lasts: 45s
faults:
  - at 5s for 30s: database a-1, refuse
  - at 7s for 25s: part a-1 a-2
  - at 7s for 25s: part a-1 a-3
