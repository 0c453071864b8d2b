shows: A cut hides a callee's answer until after the ring time. The caller is connected after the repair, and not sent to the mailbox.
sites: {a: 1, b: 1}
wan: delay 20ms
users:
  endpoints:
    out: outside at a-1
    ann: acme at b-1, mailbox
  episodes:
    - at 2s: out dials ann, 2s, ann answers, 9s, out hangs up
lasts: 28s
faults:
  - at 3s for 11s: cut a b
