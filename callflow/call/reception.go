package call

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// receptionInterval is how often a leg's audio is checked. Its first fault is written at once, so that support sees it during the
// call, and after a crash.
const receptionInterval = 10 * time.Second

// reception is the state of the reports on a leg's audio at this node.
type reception struct {
	since time.Time // the answer or the failover; zero if the leg gets no report
	due   time.Time // of the next check; zero after a fault
}

// beginReception skips the legs of a hairpin, whose audio stays in the node.
func (c *Call) beginReception() {
	if now := c.Now(); !strings.EqualFold(c.Row.Transport, signaling.Internal) && c.Leg.Media() != nil {
		c.reception = reception{since: now, due: now.Add(receptionInterval)}
	}
}

func (c *Call) measureReception() mediastats.Reception {
	r := mediastats.ReceptionOf(c.Leg.Media(), c.Node.Legs.Media.Now())
	r.Since, r.Seconds, r.Local = c.reception.since.UnixMilli(), int(c.Now().Sub(c.reception.since).Seconds()), c.Leg.Advertised()
	r.Silent = min(r.Silent, r.Seconds)
	return r
}

func (c *Call) checkReception(now time.Time) {
	if due := c.reception.due; due.IsZero() || now.Before(due) {
		return
	}
	c.reception.due = now.Add(receptionInterval)
	if r := c.measureReception(); r.Inbound().IsFault() || r.Outbound().IsFault() {
		c.reception.due = time.Time{}
		c.note(mediastats.Step, OK, r.Encode())
		c.writeNotes(false)
	}
}

// reportReception adds this node's last report to the trace, once.
func (c *Call) reportReception() {
	if c.reception.since.IsZero() {
		return
	}
	r := c.measureReception()
	c.reception = reception{}
	if c.Failover.Gone() { // the endpoint sends to the next node
		r.Silent, r.Unheard = 0, 0
		c.note(mediastats.Step, OK, r.Encode())
		return
	}
	c.Step(mediastats.Step, OK, r.Encode())
}
