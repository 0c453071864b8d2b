shows: A node loses its quorum, and so its service address, while a call there rings a mobile. The call ends, and the mobile is not charged.
sites: {a: 3}
service-addresses: true
users:
  endpoints:
    ann: acme at a-2
    bob: acme at a-2, mobile cell
    cell: outside at a-2
  episodes:
    - at 6s: ann dials bob, 2s, cell answers, 2s, ann cancels
lasts: 45s
faults:
  - at 4s for 25s: kill a-1 a-3
expect:
  lost: [a]
