package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// lateByeLimit is how long a BYE waits for the site. By then the endpoint's user or its session timer has ended the call.
	lateByeLimit = time.Hour
	// lateByeInterval is how often it checks whether it can be sent, and lateByeTimeout bounds the wait for its response.
	lateByeInterval, lateByeTimeout = 200 * time.Millisecond, 4 * time.Second
	// releaseTime is how long the site may take to delete the checkpoint of an ended call. One that stays belongs to a takeover.
	releaseTime = 10 * time.Second
)

// Disconnect sends the BYE or the final response. A BYE that fails because the call's service address is missing is sent again later.
// Otherwise the endpoint would keep a silent call, and a carrier would charge for it.
func (c *Call) Disconnect(why signaling.Reason) {
	f := &c.Failover
	wasMissing := f.address().Missing
	if byeLost := c.Leg.Disconnect(why); !byeLost || !wasMissing && !f.address().Missing {
		return
	}
	dialog, log := c.Leg.Dialog(), c.Log()
	c.Node.Tasks.Go("late BYE", func() {
		if !f.awaitLateBye() {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), lateByeTimeout)
		defer cancel()
		if err := dialog.RepeatBye(ctx, why); err != nil {
			log.Debug("sending the late BYE failed", "error", err)
		}
	})
}

// awaitLateBye waits until the service address is back or at another node, and reports whether the call is over for the whole site.
// Its owner would not tell that: another node may have continued the call, and have returned it with the address.
func (f *Failover) awaitLateBye() bool {
	n := f.call.Node
	var answered time.Time // when the site first said that the call exists
	for began := n.Clock.Now(); n.Clock.Since(began) < lateByeLimit; n.Clock.Sleep(lateByeInterval) {
		switch exists, known := f.existsAtSite(); {
		case known && !exists:
			return true
		case known:
			if answered = Earliest(answered, n.Clock.Now()); n.Clock.Since(answered) > releaseTime {
				return false
			}
		case n.Tasks.Closed():
			return false
		}
	}
	return false
}

// existsAtSite asks the site for the call's checkpoint, once a node serves the call's address.
func (f *Failover) existsAtSite() (exists, known bool) {
	if address := f.address(); f.isCutOff() || address.Missing && address.Holder == "" {
		return false, false
	}
	ctx, cancel := context.WithTimeout(context.Background(), ownerTimeout)
	defer cancel()
	exists, err := f.custody().Exists(ctx, f.call.Row.ID)
	return exists, err == nil
}
