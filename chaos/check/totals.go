package check

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// Totals are the figures by which a carrier judges a day. Failed and Dropped include the calls that the manual gives up.
type Totals struct {
	Calls   int `json:"calls"`   // that were dialled, or made for a transfer
	Failed  int `json:"failed"`  // of them, those that were not set up as they should
	Dropped int `json:"dropped"` // and those that ended, or lost their audio for good, although nobody had hung up
	// Billed is the time of all usage records that cost money. BilledWrongly is the time that they have too much, lack, or misprice.
	Billed        time.Duration `json:"billed"`
	BilledWrongly time.Duration `json:"billedWrongly"`
}

// PerMillion is a number of calls, scaled.
func (t Totals) PerMillion(calls int) int { return int(int64(calls) * 1e6 / int64(max(t.Calls, 1))) }

func (t Totals) String() string {
	return fmt.Sprintf("%s: %d failed (%d per million), %d dropped (%d per million). %.0f of %.0f s were billed wrongly.",
		several(t.Calls, "call"), t.Failed, t.PerMillion(t.Failed), t.Dropped, t.PerMillion(t.Dropped),
		t.BilledWrongly.Seconds(), t.Billed.Seconds())
}

// Total counts the callers of rooms, the load and the users.
func Total(run history.Run, b Budgets) (t Totals) {
	w := newWorld(run, b)
	records := map[string][]history.Record{}
	for _, s := range w.Stays {
		if s.Record != nil && s.Record.Amount != 0 {
			t.Billed += s.Record.Lasted
			records[s.From] = append(records[s.From], *s.Record)
		}
	}
	for _, c := range w.calls {
		t.addRoomCall(w, c, records[c.From])
	}
	if w.Load != nil {
		for _, c := range w.Load.Calls {
			t.addLoadCall(w, c, records[c.From])
		}
	}
	if w.Users != nil {
		t.addUsers(w.newDay())
	}
	return t
}

// misbilled is the difference between a stay and its records.
func misbilled(stayed time.Duration, records []history.Record) time.Duration {
	for _, r := range records {
		stayed -= r.Lasted
	}
	return stayed.Abs()
}

func (t *Totals) addRoomCall(w *world, c *call, records []history.Record) {
	t.Calls++
	switch in := c.joined.length() > 0; {
	case c.Ended.IsZero():
		return
	case !in && c.End != "hung up":
		t.Failed++
	case in && c.End != "hung up" && !w.endedByModerator(c) && !w.endedUnmoderated(c):
		t.Dropped++
	}
	if kind, _ := w.recordOf(c); kind != "" && c.joined.length() > 0 && !w.OnlyHeard {
		t.BilledWrongly += misbilled(c.joined.length(), records)
	}
}

func (t *Totals) addLoadCall(w *world, c history.LoadCall, records []history.Record) {
	var stayed time.Duration
	t.Calls++
	if c.Answered.IsZero() {
		t.Failed++
	} else if stayed = c.Ended.Sub(c.Answered); c.Failure != "" {
		t.Dropped++
	}
	var found findings
	w.auditLoadCall(&found, c, records)
	if len(found) > 0 {
		t.BilledWrongly += misbilled(stayed, records)
	}
}

func (t *Totals) addUsers(d day) {
	for _, s := range d.stories {
		for n, step := range s.Steps {
			if len(s.states[n+1].Legs) > len(s.states[n].Legs) && step.Verb != model.Presses {
				t.Calls++
			}
		}
		if b, has := d.setbackOf(s); b.Dropped {
			t.Dropped++
		} else if has {
			t.Failed++
		}
	}
	for _, c := range d.Users.Charges {
		t.Billed += c.Lasted
	}
	wrong, _ := d.audit()
	for _, c := range wrong {
		t.BilledWrongly += c.seconds
	}
}
