shows: A link has too little bandwidth for the nodes' RPC beside the audio.
sites: {a: 1, b: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b
lasts: 50s
faults:
  - at 10s for 20s: impair a b, rate 512kbit, buffer 300ms
