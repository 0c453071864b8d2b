package browser

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
)

const (
	// lostAfter is the time without media after which others are told. A silent browser still sends RTP every 400 ms.
	lostAfter = 4 * time.Second
	// lostAfterRTCP is that time for a page that sends only RTCP, as one without a microphone does between a reload and a click.
	lostAfterRTCP = 10 * time.Second
	// statusInterval is the least time between two reports of a page.
	statusInterval = time.Second
)

// statusReporter keeps the focus informed of a page's conference.Status.
type statusReporter struct {
	fromPage conference.Status
	sent     *conference.Status // nil if the focus may have another
	sending  bool
	nextAt   time.Time
}

// tick reports a change. It does not wait.
func (r *statusReporter) tick(p *page, now time.Time) {
	if r.sending || now.Before(r.nextAt) || member.Of(p.call).Participant() == "" {
		return
	}
	status := r.fromPage
	status.Lost = mediaLost(p.call)
	if r.sent != nil && *r.sent == status {
		return
	}
	r.sent, r.sending, r.nextAt = &status, true, now.Add(statusInterval)
	if err := p.enqueue(conference.Command{Verb: conference.ReportStatus, Status: status}, r.done); err != nil {
		r.done(err)
	}
}

func (r *statusReporter) done(err error) {
	r.sending = false
	if err != nil {
		r.sent = nil
	}
}

func mediaLost(c *call.Call) bool {
	media := c.Leg.Live()
	if media == nil {
		return false
	}
	now := c.Node.Legs.Media.Now()
	quiet, expected := media.Quiet(now)
	if media.Silence(now)-quiet > time.Second {
		return !expected && quiet > lostAfterRTCP
	}
	return !expected && quiet > lostAfter
}
