shows: The target of a transfer declines beyond a cut, and the transferor hangs up. Nobody pays for the transferee's wait.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at b-1
    ann: acme at b-1
    bob: acme at a-1
  episodes:
    - at 1s: ann dials out, out answers, ann transfers to bob, 3s, bob declines, 3s, ann hangs up
lasts: 28s
faults:
  - at 6s for 21s: cut a b
