shows: A site is cut off from the database. Opening hours, the night key, do not disturb, mobiles and emergency callbacks work there.
sites: {a: 2, b: 1}
wan: delay 20ms
users:
  endpoints:
    ann: acme at a-1
    bob: acme at a-2, mobile cell
    cat: acme at a-1
    dan: acme at a-2
    eve: brio at b-1
    cell: outside at a-1
    out1: outside at a-2
    out2: outside at a-1
    sos: outside at a-2, emergency
  episodes:
    - at 5s: ann toggles the night key, out1 calls the office of ann, ann toggles the night key, out1 calls the office of ann, ann answers, 3s, out1 hangs up
    - at 5s: out2 calls the office of bob, cell answers, cell accepts, 4s, out2 hangs up
    - at 5s: cat toggles do not disturb, cat dials sos, sos answers, cat hangs up, sos calls back cat, cat answers, sos hangs up, cat toggles do not disturb
    - at 5s: dan toggles do not disturb, eve dials dan, dan toggles do not disturb, eve dials dan, dan answers, eve hangs up
lasts: 28s
faults:
  - at 3s: cut a db
