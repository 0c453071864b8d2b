shows: Random users have a day without faults, in which every step, lamp and charge must match the model.
sites: {a: 3, b: 1}
wan: delay 20ms
users:
  random: 24
  prices: every 8s
lasts: 1m20s
