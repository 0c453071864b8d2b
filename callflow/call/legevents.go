package call

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// legEvents is the leg.Application of a call.
type legEvents struct{ *Call }

var (
	_ leg.Application     = legEvents{}
	_ leg.Transferable    = legEvents{}
	_ leg.Watchable       = legEvents{}
	_ leg.PageInfoHandler = legEvents{}
	_ signaling.Messenger = legEvents{}
)

func (c legEvents) Pressed(digit byte, how leg.Method) { c.Emit(DTMF{digit, how}) }
func (c legEvents) Captured(samples []int16, rate int) { c.Emit(Recorded{samples, rate}) }
func (c legEvents) Wished(body string)                 { c.Emit(Info{body}) }
func (c legEvents) Transfer(to signaling.Contact)      { c.Node.InDialog.Refer(c.Call, to) }
func (c legEvents) Watch(s *signaling.Subscription)    { c.Node.InDialog.Subscribe(c.Call, s) }
func (c legEvents) Thawed(since time.Time)             { c.Failover.Thawed(since) }
func (c legEvents) Over() bool                         { return c.state == ended }

func (c legEvents) Message(ctx context.Context, r signaling.Request) (_ signaling.Response, taken bool) {
	if c.Node.InDialog.Message == nil {
		return signaling.Response{}, false
	}
	return c.Node.InDialog.Message(ctx, c.Call, r)
}

func (c legEvents) Played(tag int) {
	switch {
	case tag != farewellTag:
		c.Emit(Played{tag})
	case c.state == releasing:
		c.hangUp()
	}
}

func (c legEvents) Held(on bool) {
	detail := "resumed"
	if on {
		detail = "held"
	}
	c.updateActivity()
	c.Step("hold", OK, detail)
	c.Emit(Held{on})
	c.Failover.saveChanges()
}

func (c legEvents) Agreed() {
	if f := c.renegotiated.Load(); f != nil && *f != nil {
		(*f)()
	}
	c.Leg.Wake()
}

func (c legEvents) Ready() func() {
	for p := range c.handlers {
		if work := p.Ready(); work != nil {
			return work
		}
	}
	if !c.stopHandled && c.Stopping.IsSet() {
		return c.nodeStops
	}
	return c.Failover.handover.ready()
}

// nodeStops hands the call over to another node of the site or, failing that, releases it.
func (c legEvents) nodeStops() {
	c.stopHandled = true
	c.Failover.step(ownership.TimeUp{})
	c.Release(store.CauseShutdown, prompt.ServiceError)
}

func (c legEvents) Due() time.Time {
	if !c.Active() {
		return c.hangUpAt
	}
	next := c.Charge.due()
	for p := range c.handlers {
		next = Earliest(next, p.Due())
	}
	return next
}

// Earliest returns the earlier of two deadlines. The zero time means no deadline.
func Earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func (c legEvents) Tick() {
	now := c.Now()
	c.Failover.step(ownership.StandbyTick{})
	// The parts go first: metering may wait for the database while a caller between two conferences hears nobody.
	c.tickParts(now)
	if c.Active() {
		c.Charge.meter(now)
	}
	if c.state == releasing && !now.Before(c.hangUpAt) {
		c.hangUp()
	}
	c.Failover.saveChanges()
	if !c.Active() {
		return
	}
	c.Failover.step(ownership.EndpointTick{TurnBegan: now})
	c.confirmActivity()
	c.checkReception(now)
	if why := c.Leg.Shunned(); why != "" {
		c.Step("media", Failed, why)
	}
	if c.Party.Emergency != nil { // only a party or the long media timeout ends it
		c.Leg.Dialog().Persist()
	}
	c.Leg.KeepAlive()
	c.Leg.Watch(c.Party.Emergency.Timeout(c.Node.MediaTimeoutOf(c.Answered())), c.Failover.isCutOff)
	c.Failover.ringing.remind(now)
	c.Failover.handover.tick()
}

func (c legEvents) tickParts(now time.Time) {
	var tick Event = Tick{now}
	if c.Active() {
		c.app.Handle(tick)
	}
	for _, p := range slices.Backward(*c.parts.Load()) {
		if c.Active() {
			p.Handle(tick)
		}
	}
}

func (c legEvents) Ended(end signaling.End, at time.Time) {
	if c.state == ended {
		return // our own BYE
	}
	c.withdrawActivity()
	cause := c.Cancelled.orBlocked(store.CauseHangup)
	if end.By != signaling.ByPeer {
		cause = store.CauseLost
	}
	c.Step("bye", end.By.String(), strings.TrimSpace(string(end.Cause)+" "+end.Reason))
	c.Row.Q850 = store.Q850(end.Q850())
	silence := c.silenceBefore(end)
	if silence > 0 {
		c.Charge.silentSince = c.Now().Add(-silence)
	}
	c.Emit(Disconnected{cause, at, silence})
	c.Charge.Settle(at, cause)
	c.Row.Cause = cmp.Or(c.Row.Cause, cause)
	if end.Cause == signaling.CauseCancelled {
		c.Row.SIPStatus = 487
	}
	c.state = ended
}

// ackTime is how long a 200 waits for its ACK (RFC 3261, section 13.3.1.4).
const ackTime = 32 * time.Second

// silenceBefore returns how long the endpoint had been gone when its dialog failed. That time is not charged. Without a media timeout,
// silence alone means nothing.
func (c legEvents) silenceBefore(end signaling.End) time.Duration {
	switch end.Cause {
	case signaling.CauseNoACK:
		return c.Leg.Presence().Absence(ackTime)
	case signaling.CauseGone, signaling.CauseSessionExpired, signaling.CauseTransport:
		return c.Leg.Presence().Absence(c.Node.MediaTimeout)
	}
	return 0
}

// Gone releases a caller after a silence, which is not charged.
func (c legEvents) Gone(silence time.Duration, why string) {
	c.Step("media", Failed, why)
	c.Emit(MediaTimeout{max(silence, c.Failover.Outage())})
	c.Charge.silentSince = c.Now().Add(-silence)
	c.Charge.Settle(c.Now(), store.CauseMediaTimeout)
	c.Release(store.CauseMediaTimeout)
}

// AudioFailed ends a call after a panic in its media path. The caller hears nothing any more, so no prompt is played.
func (c legEvents) AudioFailed() {
	c.Log().Error("call failed: panic in its media path")
	if c.state == releasing {
		c.hangUp()
		return
	}
	c.Step("media", Failed, PanicDetail)
	c.Release(store.CauseError)
}

// Broken ends a call after a panic on its turn. Its state may be inconsistent, so each step is contained on its own.
func (c legEvents) Broken() {
	c.Log().Error("call failed: panic")
	at := c.Now()
	c.Row.Cause = cmp.Or(c.Row.Cause, store.CauseError)
	c.Step("panic", Failed, PanicDetail)
	c.broadcast(Panicked{})
	_ = c.Contain(func() { c.Charge.Settle(at, store.CauseError) })
	for stay := range c.Charge.stays { // settling matters more than the quality figures
		_ = c.Contain(func() { stay.Settle(at, store.CauseError, nil) })
	}
	c.state = ended
	if c.Leg.Dialog() != nil && !c.Failover.Gone() {
		_ = c.Contain(c.disconnect)
	}
}

// recordKeyPart is a part that takes the endpoint's Record key, outside the call's turn.
type recordKeyPart interface {
	Part
	signaling.RecordKeyHandler
}

func (c legEvents) RecordKey(on bool) (status int) {
	if p, found := Find[recordKeyPart](c.Call); found {
		return p.RecordKey(on)
	}
	return 403
}
