shows: A service address is due to return to its node while a menu's caller rings a phone. The return waits for the answer.
sites: {a: 3}
service-addresses: true
users:
  endpoints:
    out: outside at a-2
    far: outside at a-2
    ann: acme at a-1 via tls
    bob: acme at a-1 via tls
  episodes:
    - at 7s: far dials bob, 14s, bob answers, 4s, far hangs up
    - at 15s: out calls the menu of ann, out presses a key, 8s, ann answers, 5s, out hangs up
lasts: 36s
faults:
  - at 2s for 4s: kill a-2
expect:
  kill: 6s
