shows: A site's nodes are drained, stopped and started one after the other, while callers come and go.
sites: {a: 3, b: 1}
wan: delay 20ms
service-addresses: true
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at a via nat from public, 1 speaker at a via trunk, 1 speaker at b via tls
    stay: 10s to 20s
  blue:
    home: b
    callers: 1 speaker at a via nat, 1 speaker at a via proxy, 1 speaker at b
    stay: 10s to 20s
lasts: 1m30s
faults:
  - at 10s: upgrade a
