shows: Lamps, parked calls and mailboxes work across sites, through crashes, and at a site without the other and the database.
sites: {a: 3, b: 2}
wan: delay 20ms
rooms:
  red:
    home: a
    callers: 1 speaker at a, 1 speaker at b
office:
  across:
    phones: caller at b-1, receptionist at a-2, colleague at b-2, owner at a-3
    steps: listen at 2m
  held:
    phones: caller at a-2, receptionist at b-1, colleague at a-3, owner at b-2
    steps: dial at 15s, park at 1m22s
  parked:
    phones: caller at a-1, receptionist at a-1, colleague at b-1, owner at a-1
    steps: dial at 12s, retrieve at 1m20s
  talking:
    phones: caller at a-3, receptionist at b-2, colleague at a-1, owner at b-1
    steps: dial at 8s, transfer at 1m24s
  recording:
    phones: caller at a-1, receptionist at a-2, colleague at a-3, owner at a-1
    steps: leave at 1m20s
  before:
    phones: caller at a-2, receptionist at b-1, colleague at a-3, owner at a-2
    steps: dial at 1m35s, retrieve at 1m51s
  inside:
    phones: caller at a-3, receptionist at a-2, colleague at a-1, owner at a-3
    steps: dial at 1m51s
  beyond:
    phones: caller at b-2, receptionist at b-1, colleague at b-2, owner at b-1
    steps: dial at 1m51s
  after:
    phones: caller at a-1, receptionist at a-3, colleague at b-1, owner at b-2
    steps: dial at 2m15s, retrieve at 2m45s
lasts: 2m50s
faults:
  - at 25s for 12s: kill a-1
  - at 50s for 12s: kill a-2
  - at 1m15s for 12s: kill a-3
  - at 1m50s for 40s: cut a
