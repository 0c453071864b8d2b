package journal

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// Under any failures: a key's records finish in order, and those of a batch together; attempts in flight are bounded, with one during an
// outage and never two batches; all records finish eventually.
func TestSchedule(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const most = 3
		s := newSchedule(most, rapid.SampledFrom([]time.Duration{0, time.Second}).Draw(t, "gather"))
		s.room = rapid.IntRange(2, 20).Draw(t, "room")
		now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		added, over := map[string]uint64{}, map[string]uint64{}
		var underWay [][]record
		busy := map[string]bool{}
		begin := func(work []record) {
			next := map[string]uint64{}
			for _, r := range work {
				if busy[r.Key] || r.seq != over[r.Key]+1+next[r.Key] {
					t.Fatalf("record %d of %s is next, after %d, busy %v", r.seq, r.Key, over[r.Key]+next[r.Key], busy[r.Key])
				}
				if len(work) > 1 && !r.joins() {
					t.Fatalf("%s is in a batch", r.Key)
				}
				next[r.Key]++
			}
			batches := 0
			for _, other := range append(underWay, work) {
				if len(other) > 1 {
					batches++
				}
			}
			for key := range next {
				busy[key] = true
			}
			underWay = append(underWay, work)
			if len(underWay) > most || batches > 1 || (s.failures > 0 && len(underWay) > 1 && s.underWay > most) {
				t.Fatalf("%d under way, %d batches", len(underWay), batches)
			}
		}
		end := func(work []record, outcome int) {
			for _, r := range work {
				busy[r.Key] = false
			}
			s.ended(len(work))
			first := work[0]
			switch {
			case outcome > 0 && len(work) > 1 && outcome%2 == 0:
				s.refused(work)
				return
			case outcome > 0 && len(work) > 1:
				s.unanswered(work, now)
				return
			case outcome > 0 && !s.stubborn(first.Key, true):
				s.failed(first.Key, now)
				return
			case len(work) > 1:
				s.fits()
			}
			for _, r := range work {
				over[r.Key]++
				s.over(r.Key, outcome == 0)
			}
		}
		step := func(outcome int) {
			work, wake := s.next(now)
			switch {
			case len(work) > 0:
				begin(slices.Clone(work))
			case len(underWay) > 0:
				work := underWay[0]
				underWay = underWay[1:]
				end(work, outcome)
			case !wake.IsZero():
				if wake.Sub(now) > laneMost || !wake.After(now) {
					t.Fatalf("wakes in %v", wake.Sub(now))
				}
				now = wake
			}
		}
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			if rapid.Bool().Draw(t, "adds") {
				key := fmt.Sprint(rapid.IntRange(0, 4).Draw(t, "key"))
				added[key]++
				r := record{Key: key, seq: added[key], At: now, body: &conferenceEvents{}}
				if rapid.IntRange(0, 3).Draw(t, "kind") == 0 {
					r.body = &segmentPut{}
				}
				s.add(r)
			} else {
				step(rapid.IntRange(0, 2).Draw(t, "fate"))
			}
		}
		for n := 0; s.held > 0; n++ {
			if n > 10_000 {
				t.Fatalf("%d are never delivered", s.held)
			}
			step(0)
		}
		for key := range added {
			if over[key] != added[key] {
				t.Errorf("%d of %d of %s", over[key], added[key], key)
			}
		}
		if len(s.lanes) != 0 || len(s.paused) != 0 || !s.oldest().IsZero() || s.batch || s.underWay != 0 {
			t.Errorf("%d lanes, %d paused, %d under way are left", len(s.lanes), len(s.paused), s.underWay)
		}
	})
}

// After a delivery records accumulate, unless they are unbatchable, many, or awaited.
func TestRecordsGather(t *testing.T) {
	const gather = 50 * time.Millisecond
	now, keys := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), 0
	for _, c := range []struct {
		name          string
		pause         time.Duration // since the last delivery
		with          body
		urgent        bool
		records, want int // added, and delivered at once
	}{
		{"a quiet node", gather, &trailEntered{}, false, 3, 3},
		{"a busy node", 0, &stayRecorded{}, false, 3, 0},
		{"a node that is behind", 0, &trailEntered{}, false, gatherMost, gatherMost},
		{"records that are in no batch", 0, &segmentPut{}, false, 1, 1},
		{"somebody waits", 0, &trailEntered{}, true, 3, 3},
	} {
		s := newSchedule(4, gather)
		add := func(n int, b body) {
			for range n {
				keys++
				s.add(record{Key: fmt.Sprint(keys), body: b})
			}
		}
		add(1, &trailEntered{})
		first, _ := s.next(now)
		s.ended(1)
		s.over(first[0].Key, true)
		add(c.records, c.with)
		s.urgent = c.urgent
		work, wake := s.next(now.Add(c.pause))
		if len(work) != c.want {
			t.Errorf("%s: %d leave at once, want %d", c.name, len(work), c.want)
		}
		if room := s.gatherRoom(now, wake); c.want == 0 && room != gatherMost-c.records || c.urgent && room != 0 {
			t.Errorf("%s: %d more need not wake the delivery", c.name, room)
		}
		if s.gatherRoom(now, now.Add(time.Hour)) != 0 {
			t.Errorf("%s: records do not wake a delivery that has no timer", c.name)
		}
		if c.want > 0 {
			continue
		}
		if work, _ = s.next(wake); !wake.Equal(now.Add(gather)) || len(work) != c.records {
			t.Errorf("%s: %d leave after %v", c.name, len(work), wake.Sub(now))
		}
	}
}

// A record that alone fails does not block others, and is given up. Outages and timeouts never cause that.
func TestStubbornRecord(t *testing.T) {
	s := newSchedule(4, 0)
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s.add(record{Key: "bad"})
	for n := 0; ; n++ {
		if n > maxStrikes {
			t.Fatal("it is never given up")
		}
		s.add(record{Key: fmt.Sprint(n)})
		key := nextKey(s, now)
		for ; key != "bad"; key = nextKey(s, now) {
			if key != "" {
				s.ended(1)
				s.over(key, true)
			}
			now = now.Add(time.Second)
		}
		if other := nextKey(s, now); other != "" {
			s.ended(1)
			s.over(other, true)
		}
		s.ended(1)
		if s.stubborn("bad", true) {
			break
		}
		s.failed("bad", now)
	}
	locked := newSchedule(4, 0)
	locked.add(record{Key: "locked"})
	for n := range 10 * maxStrikes { // its account is locked, and others are delivered
		locked.add(record{Key: fmt.Sprint(n)})
		for done := false; !done; now = now.Add(time.Second) {
			switch key := nextKey(locked, now); key {
			case "":
			case "locked":
				locked.ended(1)
				if locked.stubborn(key, false) {
					t.Fatal("given up though the store has not answered")
				}
				locked.failed(key, now)
			default:
				done = true
				locked.ended(1)
				locked.over(key, true)
			}
		}
	}
	unavailable := newSchedule(4, 0)
	unavailable.add(record{Key: "a"})
	unavailable.add(record{Key: "b"})
	for range 10 * maxStrikes {
		now = now.Add(pauseMost)
		key := nextKey(unavailable, now)
		if key == "" || unavailable.stubborn(key, true) {
			t.Fatalf("%q, given up though nothing succeeds", key)
		}
		unavailable.ended(1)
		unavailable.failed(key, now)
	}
}

// A record that waits for another node's blocks no others, and is eventually given up.
func TestEarlyRecord(t *testing.T) {
	s := newSchedule(4, 0)
	begin := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	now := begin
	s.add(record{Key: "early"})
	for {
		work, wake := s.next(now)
		if len(work) == 0 {
			now = wake
			continue
		}
		s.ended(1)
		if !s.early("early", now) {
			break
		}
		s.add(record{Key: "other"})
		if key := nextKey(s, now); key != "other" {
			t.Fatalf("%q instead of what is held back", key)
		}
		s.ended(1)
		s.over("other", true)
	}
	if d := now.Sub(begin); d < 40*time.Minute || d > 50*time.Minute {
		t.Errorf("given up after %v", d)
	}
}

// nextKey returns the key of the next record, which is unbatched, or "" if none is due.
func nextKey(s *schedule, now time.Time) string {
	if work, _ := s.next(now); len(work) > 0 {
		return work[0].Key
	}
	return ""
}

func TestALiveCallWaitsForItsNextMilestone(t *testing.T) {
	start, ended := time.Unix(1000, 0), new(callPut)
	ended.Call.EndedAt = start
	for name, c := range map[string]struct {
		row           *callPut
		after         time.Duration
		urgent, waits bool
	}{
		"a live call":            {row: new(callPut), after: lingerMost / 2, waits: true},
		"it has waited":          {row: new(callPut), after: lingerMost},
		"the API reads":          {row: new(callPut), urgent: true},
		"the clock was set back": {row: new(callPut), after: -time.Hour},
		"the call has ended":     {row: ended},
	} {
		s := newSchedule(4, time.Second)
		s.urgent = c.urgent
		s.add(record{Key: "call", At: start, body: c.row})
		work, wake := s.next(start.Add(c.after))
		if c.waits != (len(work) == 0) || c.waits && !wake.Equal(start.Add(lingerMost)) {
			t.Errorf("%s: %d records are delivered, and the next at %v", name, len(work), wake)
		}
	}
}
