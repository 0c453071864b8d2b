shows: The focus fails while a link flaps. A merge that the next cut interrupts leaves the local conference's callers together.
sites: {a: 3, b: 1, c: 1}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 2 speakers at a, 2 speakers at b, 1 speaker at c
lasts: 50s
faults:
  - at 3s for 23s: flap a to b, every 2s
  - at 16s for 6s: kill focus of red
