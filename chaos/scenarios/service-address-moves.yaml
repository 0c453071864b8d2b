shows: A node with a service address is killed. Another takes the address, and the calls from behind a NAT continue.
sites: {a: 3, b: 1}
wan: delay 20ms
service-addresses: true
rooms:
  red:
    home: a
    callers: 3 speakers at a via nat from public, 2 speakers at a via trunk, 1 speaker at b
lasts: 50s
faults:
  - at 10s for 15s: kill a-2
expect:
  kill: 6s
