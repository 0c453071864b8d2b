package mailbox

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestExpiredMessagesLeaveAllNodes(t *testing.T) {
	c := newCluster(t, "a1", "b1")
	a, b := c.nodes["a1"], c.nodes["b1"]
	a.leave("old", words)
	c.must(a.SetHeard(bob, "old", true))
	c.clock.Advance(48 * time.Hour)
	a.leave("new", words)
	c.settle()
	c.clock.Advance(25 * time.Hour)
	held := store.Expiry{Now: c.clock.Now(), Periods: map[store.CustomerID]store.Periods{"": {VoiceMail: 1}},
		Holds: []store.Hold{{ID: "h", CustomerID: bob.Customer}}}
	if pruned, _, err := b.Sweep()(t.Context(), held); pruned > 0 || err != nil {
		t.Errorf("%d messages on hold are pruned: %v", pruned, err)
	}
	lampUpdated := false
	a.Watch(func(box Box) { lampUpdated = box == bob })
	for _, step := range []struct {
		own                  store.Days
		pruned, fresh, heard int
	}{{store.Forever, 0, 1, 1}, {2, 1, 1, 0}, {0, 1, 0, 0}} {
		periods := map[store.CustomerID]store.Periods{"": {VoiceMail: 1}, bob.Customer: {VoiceMail: step.own}}
		lampUpdated = false
		pruned, done, err := b.Sweep()(t.Context(), store.Expiry{Now: c.clock.Now(), Periods: periods})
		c.must(err)
		c.settle()
		fresh, heard := a.Counts(bob)
		if !done || pruned != step.pruned || fresh != step.fresh || heard != step.heard || lampUpdated != (pruned > 0) {
			t.Errorf("%+v: %d pruned, %d new, %d heard; done: %v; lamp updated: %v", step, pruned, fresh, heard, done, lampUpdated)
		}
	}
	if len(c.holders()) > 0 || len(a.heard.List("", "")) > 0 {
		t.Errorf("audio is left at %v, and the marks %v", c.holders(), a.heard.List("", ""))
	}
}
