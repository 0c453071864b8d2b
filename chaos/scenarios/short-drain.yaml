shows: A site is drained for two seconds, so its calls move twice in a row. They can be held at once.
sites: {a: 2, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at a-1
    ann: acme at a-2
  episodes:
    - at 1s: out dials ann, ann answers, 7s, ann holds, 6s, ann hangs up
lasts: 20s
faults:
  - at 5s for 2s: drain a
