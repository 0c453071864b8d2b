package call

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// receptionInterval is how often a leg's audio is checked. A fault is written at once, so that support sees it during the call, and
	// after a crash.
	receptionInterval = 10 * time.Second
	// maxInterimReports is even, so that a caller who mutes again and again ends without a fault.
	maxInterimReports = 8
)

// reception is the state of the reports on a leg's audio at this node.
type reception struct {
	since   time.Time // the answer or the failover; zero if the leg gets no report
	due     time.Time // of the next check
	faulty  bool      // in the last report
	reports uint8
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
	s := &c.reception
	if s.since.IsZero() || now.Before(s.due) || s.reports == maxInterimReports {
		return
	}
	s.due = now.Add(receptionInterval)
	if r := c.measureReception(); s.faulty != (r.Inbound().IsFault() || r.Outbound().IsFault()) {
		s.faulty, s.reports = !s.faulty, s.reports+1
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
