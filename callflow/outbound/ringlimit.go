package outbound

import (
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

var unanswered = store.Ending{Cause: store.CauseNoAnswer, Status: 480}

// ringLimit is the end of a fork's ring time. A partition may hide that a phone at another site has been answered. So the caller
// goes elsewhere only when that site has reported the end of the ringing, which normally takes one round trip.
type ringLimit struct {
	dialer           *Dialer
	timer            clockwork.Timer
	due              <-chan time.Time // nil if there is no limit
	reached, excused time.Time        // excused is when a partition last explained the wait
}

// newRingLimit takes 0 for no limit.
func newRingLimit(d *Dialer, ringTime time.Duration) *ringLimit {
	l := &ringLimit{dialer: d}
	if ringTime > 0 {
		l.timer = d.node.Clock.NewTimer(ringTime)
		l.due = l.timer.Chan()
	}
	return l
}

func (l *ringLimit) stop() {
	if l.timer != nil {
		l.timer.Stop()
	}
}

func (l *ringLimit) isReached() bool { return !l.reached.IsZero() }

// awaitsOtherSites cancels the calls that ring, and reports whether one at another site may yet report an answer. If so, the limit is
// due again soon.
func (l *ringLimit) awaitsOtherSites(ringing map[store.CallID]store.Place) bool {
	d, now := l.dialer, l.dialer.node.Clock.Now()
	if !l.isReached() {
		l.reached, l.excused = now, now
		for id, node := range ringing {
			d.unringAt(node, id, signaling.Reason{})
			if node.Site == d.node.Place.Site {
				delete(ringing, id)
			}
		}
	}
	for _, node := range ringing {
		if d.config.Silent.Excuses(node.Site, now.Sub(l.reached)) {
			l.excused = now
		}
	}
	// The grace covers the detection of a partition, and the report after its repair.
	if len(ringing) == 0 || now.Sub(l.excused) >= call.StallGrace {
		return false
	}
	l.timer.Reset(reportPause)
	return true
}
