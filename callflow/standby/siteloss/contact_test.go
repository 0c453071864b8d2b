package siteloss

import (
	"testing"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
)

type contactTest struct {
	*testing.T
	Contact
}

// inTouch has polled the standby site's nodes b-1 and b-2 at 0.
func inTouch(t *testing.T, thirdSites ...string) *contactTest {
	c := &contactTest{t, Contact{Timing: usual}}
	c.want(0, true, "before the first answer")
	c.answer(0, "b-1", false, thirdSites...)
	c.answer(0, "b-2", false, thirdSites...)
	return c
}

func (c *contactTest) answer(now float64, node string, open bool, thirdSites ...string) {
	c.Answered(node, Answer{Sent: at(now), Nodes: []string{"b-1", "b-2"}, Open: open}, thirdSites, at(now))
}

func (c *contactTest) want(now float64, lapsed bool, when string) ownership.SiteOutcome {
	c.Helper()
	f := c.Outcome(ownership.SiteOutcome{}, at(now))
	if (f.Lapse != 0) != lapsed {
		c.Errorf("%s: %+v", when, f)
	}
	return f
}

func TestALapseEndsWithTheResultsOfAllNodes(t *testing.T) {
	c := inTouch(t)
	c.answer(3, "b-1", false)
	c.want(6, false, "one node keeps the contact")
	first := c.want(7, true, "after 4 s without an answer")
	if !first.Early || c.want(9, true, "later").Early {
		t.Error("a lapse must be early only until a takeover may begin")
	}
	c.answer(20, "b-1", false)
	if c.want(20, true, "b-2 may have taken calls").Silence != at(20).Sub(at(3)) {
		t.Error("the leases must go on growing, because b-2 may be watching them")
	}
	c.answer(20, "b-2", true)
	c.want(20, true, "b-2 is still trying")
	c.answer(21, "b-2", false)
	c.want(21, false, "all results are known")
	if c.want(30, true, "the next silence").Lapse == first.Lapse {
		t.Error("the fences of one lapse would count for the next")
	}
}

func TestANodeWithoutALeaderKeepsNoContact(t *testing.T) {
	c := inTouch(t)
	c.Answered("b-1", Answer{Sent: at(3)}, nil, at(3))
	c.want(4, true, "the other nodes of its site have heard nothing")
}

func TestWitnessesPreventALapseAndEndNone(t *testing.T) {
	c := inTouch(t, "c", "d")
	c.Witnessed("c", at(3), at(3))
	c.Witnessed("d", at(3), at(3))
	c.Witnessed("c", at(6), at(6))
	c.want(6, false, "both third sites would veto")
	c.want(7, true, "the standby site may reach only d")
	c.Witnessed("d", at(8), at(8))
	c.want(8, true, "only the standby site knows what it has done")
}

func TestCallsWaitForAnAnswerOnlyAfterAStall(t *testing.T) {
	c := inTouch(t)
	for second := range 11 {
		c.Tick(at(float64(second)))
	}
	if c.want(10, true, "in a partition").Pending || !c.want(30, true, "at a thaw").Pending {
		t.Error("only a thaw is worth a wait")
	}
}
