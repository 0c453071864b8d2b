shows: A frozen node misses a key rotation. When it resumes, the call of its TLS phone goes on.
sites: {a: 3}
users:
  endpoints:
    ann: acme at a-1 via tls
    bob: acme at a-2
  episodes:
    - at 1s patiently: bob dials ann, ann answers, 25s, bob hangs up
lasts: 35s
faults:
  - at 5s for 18s: freeze a-1
  - at 8s: rotate-keys
