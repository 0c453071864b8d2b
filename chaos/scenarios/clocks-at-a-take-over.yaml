shows: A node crashes, and the clocks of the others are 40 s ahead and behind. Callers pay for their true time.
sites: {a: 3}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 6 speakers at a
lasts: 45s
faults:
  - at 2s for 40s: clock a-2, ahead 40s
  - at 2s for 40s: clock a-3, ahead -40s
  - at 15s for 15s: kill a-1
