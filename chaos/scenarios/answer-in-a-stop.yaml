shows: A phone that only its own node reaches answers while that node stops. The two parties hear each other at once.
sites: {a: 3}
users:
  endpoints:
    out: outside at a-1
    bob: acme at a-2 via tcp
    cat: acme at a-1
    dan: acme at a-2 via tcp
  episodes:
    - at 1s: cat dials dan, dan answers, 12s, cat hangs up
    - at 1s: out calls the menu of bob, 2s, out presses a key, 3s, bob answers, 8s, out hangs up
lasts: 22s
faults:
  - at 5s for 15s: stop a-2
