shows: A restore loses blocks just as the operator lifts them. The replay does not bring them back afterwards.
sites: {a: 2}
wan: delay 20ms
users:
  endpoints:
    out1: outside at a-1
    ann1: acme at a-2
    out2: outside at a-1
    ann2: acme at a-1
    out3: outside at a-1
    ann3: acme at a-2
    out4: outside at a-1
    ann4: acme at a-1
  episodes:
    - at 2s: out1 dials ann1, ann1 answers, operator blocks ann1, 2.2s, operator unblocks ann1
    - at 2s: out2 dials ann2, ann2 answers, operator blocks ann2, 2.4s, operator unblocks ann2
    - at 2s: out3 dials ann3, ann3 answers, operator blocks ann3, 2.6s, operator unblocks ann3
    - at 2s: out4 dials ann4, ann4 answers, operator blocks ann4, 2.8s, operator unblocks ann4
    - at 25s: out1 dials ann1, ann1 answers, out1 hangs up
    - at 25s: out2 dials ann2, ann2 answers, out2 hangs up
    - at 25s: out3 dials ann3, ann3 answers, out3 hangs up
    - at 25s: out4 dials ann4, ann4 answers, out4 hangs up
payments: every 1s
lasts: 32s
faults:
  - at 1s: backup
  - at 8s: restore, dump
