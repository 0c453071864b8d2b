package check

import (
	"testing"

	"github.com/conclave-voice/conclave/chaos/history"
)

// briefPartition is the healthy run with a cut from 20 s to 28 s. The callers at b are back at a time, in the seats that were kept for them.
func briefPartition(back float64) history.Run {
	r := healthy()
	r.Faults[0].To, r.Tenures[2].To, r.Tenures[2].End = at(28), at(back+3), "moved"
	r.Faults, r.Locates, r.Tenures[0].To = r.Faults[:1], r.Locates[:2], at(100)
	r.Tenures = append(r.Tenures[:1], r.Tenures[2:]...)
	for _, id := range []int{ann, bob, lis, cid, dan} {
		r.Stays[id-1].Seats = []history.Seat{{Conference: "k1", From: at(2), To: at(100)}}
	}
	for _, id := range []int{cid, dan} {
		r.Stays[id-1].Seats = append(r.Stays[id-1].Seats, history.Seat{Conference: "l1", From: at(23.5), To: at(back + 3)})
	}
	hear(&r, []int{cid, dan}, []int{ann, bob}, back, 100)
	hear(&r, []int{ann, bob, lis}, []int{cid, dan}, back, 100)
	return r
}

func TestAShortCut(t *testing.T) {
	hangUp := func(chargedUntil float64) history.Run {
		r := briefPartition(30)
		c, stay := &r.Calls[dan-1], &r.Stays[dan-1]
		c.Ended, stay.Left, stay.Record.Ended = at(23.4), at(23.4), at(chargedUntil)
		stay.Seats = []history.Seat{{Conference: "k1", From: at(2), To: at(23.4)}}
		for _, id := range []int{ann, bob, lis, cid} {
			deafen(&r, id, dan, 23.4, 100)
			deafen(&r, dan, id, 23.4, 100)
		}
		return r
	}
	unheard := briefPartition(30)
	deafen(&unheard, ann, cid, 50, 60)
	deafen(&unheard, cid, ann, 50, 60)
	for name, c := range map[string]struct {
		run history.Run
		red string
	}{
		"callers return to their old seats":               {briefPartition(30), ""},
		"they return late":                                {briefPartition(35), Home},
		"they are compared with the others again":         {unheard, Gaps},
		"a call that ends in it is charged until the cut": {hangUp(20), ""},
		"but no less":                                     {hangUp(15), Records},
	} {
		t.Run(name, func(t *testing.T) {
			for _, v := range All(c.run, Budgets{}) {
				if (len(v.Broken) > 0) != (v.Name == c.red) {
					t.Errorf("%s: %+v", v.Name, v.Broken)
				}
			}
		})
	}
}

// The local conference's node dies, and its last heartbeat dates the end of the local seats. They have not returned to their old ones.
func TestALostLocalSeatIsNoReturn(t *testing.T) {
	r := briefPartition(30)
	r.Tenures[1].End = "node-failure"
	for _, c := range newWorld(r, Budgets{}).calls {
		if c.ID == cid && len(c.seats) != 2 {
			t.Errorf("its seats are %+v", c.seats)
		}
	}
}
