shows: A carrier's gateway hangs up while it is cut off from its node. The caller does not pay for the silence until it gives up.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at a-1
  episodes:
    - at 1s: ann dials out, out answers, 6s, out hangs up
lasts: 34s
faults:
  - at 6s for 26s: cut a b
