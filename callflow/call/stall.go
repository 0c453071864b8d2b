package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// freshTime is how recent RTP must be to show that an endpoint talks to this node.
	freshTime = 500 * time.Millisecond
	// backlogTime is how long after a stall the packets that have waited in the sockets may still be read.
	backlogTime = time.Second
	// drainTime is how long that takes as a rule.
	drainTime = 100 * time.Millisecond
	// silentTime is how long after a stall a BYE may still arrive that a silent endpoint has sent during it.
	silentTime = 5 * time.Second
	// ownerTimeout bounds one query for a call's owner, and ownerPause is between two.
	ownerTimeout, ownerPause = time.Second, 200 * time.Millisecond
	// ownerTime is how long a call whose endpoint talks to this node waits for the site to agree.
	ownerTime = 3 * time.Second
)

// stall is a time in which the node did not run, or lacked the call's service address. The call may have failed over meanwhile, or its
// endpoint may have hung up.
type stall struct {
	call  *Call
	since time.Time // zero once the call is known to have survived
	until time.Time
	awake time.Time // in real time; see Awake
	asked time.Time // the until of the stall after which the endpoint was last probed
}

// StallInterval is how often an outbound call that rings must call Failover.Awake.
const StallInterval = time.Second

// Awake notes that the node runs. An outbound call has no turn until its answer, and would miss a stall in which another node has
// ended it. Only the goroutine that waits for the answer may call it.
func (f *Failover) Awake() {
	s, now := &f.stall, time.Now()
	if gap := now.Sub(s.awake); !s.awake.IsZero() && gap > StallGrace {
		s.until = f.call.Now()
		s.since = Earliest(s.since, s.until.Add(-gap))
	}
	s.awake = now
}

// Outage returns how long ago a stall of this node began, or 0 if the call is known to have survived all.
func (f *Failover) Outage() time.Duration {
	if f.stall.since.IsZero() {
		return 0
	}
	return f.call.Now().Sub(f.stall.since)
}

// Silence returns how long ago an endpoint's RTP has stopped, or 0 if that is too short to count. It means nothing for one that has
// never sent any.
func (f *Failover) Silence() time.Duration {
	c := f.call
	if silence := c.Leg.Presence().Absence(c.Node.MediaTimeout); silence >= silentTime && c.Leg.Live().Stats().Received > 0 {
		return silence
	}
	return 0
}

// absence returns how long the endpoint may have been gone, or 0.
func (s *stall) absence() time.Duration {
	return max(s.call.Failover.Silence(), s.call.Failover.Outage())
}

// outdates reports whether the endpoint's presence differs from the checkpoint's. Most endpoints are heard soon after a stall, and
// a node that thaws must not replicate all its calls.
func (s *stall) outdates(savedAbsent bool) bool {
	absent := s.absence() > 0
	return absent != savedAbsent && (savedAbsent || s.call.Now().Sub(s.until) > silentTime)
}

// Thawed notes that the node has not run since a time. It returns when the call's owner is known.
func (f *Failover) Thawed(since time.Time) {
	c, s := f.call, &f.stall
	s.since, s.until = Earliest(s.since, since), c.Now()
	if f.custody() != nil {
		s.awaitOwner()
	}
	for stay := range c.Charge.stays {
		stay.Thawed(c.Now())
	}
}

// awaitOwner holds the call's turn until the call is known to be this node's, or drops it. Meanwhile only an endpoint that
// sends audio here gets any, because a second stream would garble that of the call's new node.
func (s *stall) awaitOwner() {
	c, f := s.call, &s.call.Failover
	if media := c.Leg.Live(); media != nil {
		media.Withhold(c.Node.Legs.Media.Now() + drainTime)
		defer func() {
			if !f.Gone() {
				media.Withhold(0)
			}
		}()
	}
	for {
		ctx, cancel := context.WithTimeout(context.Background(), ownerTimeout)
		owner := f.custody().Owner(ctx, c.Row.ID)
		cancel()
		quiet, _ := c.Leg.Quiet()
		switch there := f.site.outcome(); {
		case there.Moved:
			f.site.lose("the standby site took it over while this one was stalled")
			return
		case owner == custody.Moved || f.Superseded.IsSet():
			f.Lose("another node took it over while this one was stalled")
			return
		case owner == custody.Mine && !there.Pending, c.Leg.HungUp(), quiet < freshTime && c.Now().Sub(s.until) > ownerTime:
			return
		case !c.Pause(ownerPause):
			f.Lose("this node stops before it knows the owner")
			return
		}
	}
}

// mayProbe reports whether the endpoint must know the dialog by now. A probe that overtakes the answer would get a 481.
func (s *stall) mayProbe(now time.Time) bool {
	c, d := s.call, s.call.Leg.Dialog()
	return c.Answered() && now.Sub(c.answeredAt) > backlogTime && d != nil && d.Confirmed()
}

// verify probes a silent endpoint, whose BYE the stall may have swallowed.
func (s *stall) verify() {
	c, since, until := s.call, s.since, s.until
	s.asked = until
	c.Leg.Presence().Verify(func(known bool) {
		switch quiet, _ := c.Leg.Quiet(); {
		case known && s.until == until:
			s.since = time.Time{}
		case !known && c.Active() && quiet > backlogTime:
			s.since = Earliest(s.since, since)
			c.Step("media", Failed, "no RTP after a stall of this node, and the endpoint does not know the call")
			legEvents{c}.Ended(signaling.End{By: signaling.ByPeer, Cause: signaling.CauseGone, Status: 481}, c.Now())
			c.Leg.Dialog().Abandon()
		}
	})
}

// tick looks for evidence that the call has survived. now is the start of the call's turn.
func (s *stall) tick(now time.Time) {
	if address := s.call.Leg.ServiceAddress(); address.IsValid() && !s.call.Node.Legs.Ports.Service.Has(address) {
		// The turn may have waited seconds for a focus. The address was there for as long as RTP arrived.
		quiet, _ := s.call.Leg.Quiet()
		s.until = s.call.Now()
		s.since = Earliest(s.since, s.until.Add(-min(quiet, s.until.Sub(now))))
	}
	if s.since.IsZero() {
		return
	}
	quiet, rightly := s.call.Leg.Quiet()
	switch after := now.Sub(s.until); {
	case after-backlogTime > quiet || rightly && after > silentTime:
		s.since = time.Time{}
	case after > backlogTime && quiet > backlogTime && s.asked != s.until && s.mayProbe(now):
		s.verify()
	}
}
