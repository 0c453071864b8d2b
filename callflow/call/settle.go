package call

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/store"
)

// Settle ends the stays, if there are any, and writes their usage records. Package ending decides how much of them is charged.
func (ch *Charge) Settle(at time.Time, cause store.ReleaseCause) {
	c, e := ch.call, ch.evidence(at, cause)
	if c.Failover.handover.takenBack { // the other node may have claimed the stays, and writes free records when it loses them
		c.Failover.raiseTerm()
	}
	ofCall := ending.Decide(e)
	if ofCall.Cause != cause {
		c.Row.Cause = ofCall.Cause
	}
	for service := range ch.extras {
		ch.settleExtra(service, e)
	}
	var quality json.RawMessage
	if ch.Stay != nil {
		quality = ch.announceSettling(ofCall.End)
	}
	ch.settleConferencing(e)
	if stay := ch.Stay; stay != nil {
		x, rule := stay.End(e, quality)
		ch.Stay = nil
		if c.Answered() {
			ch.settled(x, rule)
		}
	}
}

// evidence gathers what the call and its parts know about its end, and brings the gaps of its stays up to date.
func (ch *Charge) evidence(at time.Time, cause store.ReleaseCause) ending.Evidence {
	c := ch.call
	e := ending.Evidence{
		At: at, Cause: cause, Inherited: ch.inherited, Blocked: c.Cancelled.byBlock.Load(),
		Unanswered: !c.Answered(), AnsweredAt: c.answeredAt, NoMedia: c.isWaived(),
		Unacknowledged: ch.Stay != nil && c.Answered() && c.Leg.Presence().MissedAnswer(),
		SilentSince:    Earliest(ch.silentSince, c.Leg.Presence().WithheldSince()),
		StalledSince:   c.Failover.owner().StalledSince(c.Failover.sharedFacts()), LastStall: ch.noteStall(),
	}
	if c.Failover.site.doubtful() {
		e.Owner = ending.Doubtful
	}
	c.broadcast(Ending{&e})
	ch.excludeGaps()
	return e
}

// evidenceInCall is evidence for a stay that ends before its call. It cannot wait until the call is known to have survived a stall,
// so an endpoint whose media goes on counts as present.
func (ch *Charge) evidenceInCall(at time.Time, cause store.ReleaseCause) ending.Evidence {
	e := ch.evidence(at, cause)
	if l := ch.call.Leg; !l.HungUp() && !l.HasStopped() {
		e.StalledSince = time.Time{}
	}
	return e
}

// announceSettling tells the parts that the call's stay ends, and returns the audio quality for its record.
func (ch *Charge) announceSettling(until time.Time) json.RawMessage {
	c, stay := ch.call, ch.Stay
	if !c.Answered() {
		c.Emit(Settling{Participant: stay.Participant.ID})
		return nil
	}
	var q mediastats.Quality
	if media := c.Leg.Media(); media != nil { // a call that failed over may have got no port
		q = mediastats.Of(media)
	}
	c.Emit(Settling{stay.Participant.ID, &q, until})
	c.Node.MOS.Add(q)
	stay.Rated(q.Inbound.Score(), q.Outbound.Score())
	encoded, err := json.Marshal(q)
	if err != nil {
		c.Log().Error("encoding the audio quality of a stay failed", "error", err)
	}
	return encoded
}

// SettleConferencing ends the stay in an ad-hoc conference, if there is one. The call may go on.
func (ch *Charge) SettleConferencing(at time.Time, cause store.ReleaseCause) {
	if ch.Conferencing != nil {
		ch.settleConferencing(ch.evidenceInCall(at, cause))
	}
}

// settleConferencing leaves the audio quality to the call's own record.
func (ch *Charge) settleConferencing(e ending.Evidence) {
	if stay := ch.Conferencing; stay != nil {
		e.Stay.Secondary = true
		ch.replicated.noteEnd(stay, ch.call.Now())
		x, rule := stay.End(e, nil)
		ch.Conferencing = nil
		ch.settled(x, rule)
	}
}

func (ch *Charge) settled(x store.XDR, rule ending.Rule) {
	c := ch.call
	c.Step("settle", OK, charged(x, rule))
	c.Log().Info("stay ended", "participant", x.ID, "cause", x.Cause, "duration", x.Duration, "amount", store.TotalOf(x))
}

// charged describes a usage record for the trace. An unpaid stay has no currency.
func charged(x store.XDR, rule ending.Rule) string {
	return strings.TrimSpace(x.Billed.String()+", "+store.TotalOf(x).String()+" "+x.Currency) + ", rule " + string(rule)
}
