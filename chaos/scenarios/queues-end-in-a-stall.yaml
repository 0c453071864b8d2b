shows: Agents take queued callers while their node stalls for 2 s. It brings none of the ended queue calls back when it thaws.
sites: {a: 3}
users:
  endpoints:
    out0: outside at a-2
    ann0: acme at a-3
    out1: outside at a-2
    ann1: acme at a-3
    out2: outside at a-2
    ann2: acme at a-3
    out3: outside at a-2
    ann3: acme at a-3
    out4: outside at a-2
    ann4: acme at a-3
    out5: outside at a-2
    ann5: acme at a-3
  episodes:
    - at 2s: out0 queues for ann0, 2s, ann0 answers, 6s, out0 hangs up
    - at 2s: out1 queues for ann1, 2.03s, ann1 answers, 6s, out1 hangs up
    - at 2s: out2 queues for ann2, 2.06s, ann2 answers, 6s, out2 hangs up
    - at 2s: out3 queues for ann3, 2.09s, ann3 answers, 6s, out3 hangs up
    - at 2s: out4 queues for ann4, 2.12s, ann4 answers, 6s, out4 hangs up
    - at 2s: out5 queues for ann5, 2.15s, ann5 answers, 6s, out5 hangs up
    - at 18s: out0 queues for ann0, 2s, ann0 answers, 6s, out0 hangs up
    - at 18s: out1 queues for ann1, 2.03s, ann1 answers, 6s, out1 hangs up
    - at 18s: out2 queues for ann2, 2.06s, ann2 answers, 6s, out2 hangs up
    - at 18s: out3 queues for ann3, 2.09s, ann3 answers, 6s, out3 hangs up
    - at 18s: out4 queues for ann4, 2.12s, ann4 answers, 6s, out4 hangs up
    - at 18s: out5 queues for ann5, 2.15s, ann5 answers, 6s, out5 hangs up
lasts: 32s
faults:
  - at 4.1s for 2s: freeze a-2
  - at 20.1s for 2s: freeze a-2
