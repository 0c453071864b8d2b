package call

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

const (
	// extraPause is the longest pause within one period of an extra service. It also bounds the rate of usage records.
	extraPause = 5 * time.Second
	// failoverPause replaces extraPause while the caller rejoins its conference after a failover.
	failoverPause = 15 * time.Second
)

// Extra is a period in which a call uses an extra service, such as video. It is a stay of its own, which fails over with the call.
// It ends as of its last Use: after a pause, when its money runs out, or with the call's stay. Without any Use it is free.
type Extra struct {
	Stay *billing.Stay

	conference store.ConferenceID
	used       time.Time // zero before the first Use
	expires    time.Time
}

// Use notes that the service is in use now, in a conference. Call it on every Tick for as long as that is so.
func (e *Extra) Use(now time.Time, conference store.ConferenceID) {
	e.conference, e.used, e.expires = conference, now, now.Add(extraPause)
}

// Extra returns the open period of an extra service, or nil.
func (ch *Charge) Extra(service store.Service) *Extra { return ch.extras[service] }

// BeginExtra takes over a stay of billing.Service.AuthorizeExtra. The call must have a Stay, and no open period of that service.
func (ch *Charge) BeginExtra(stay *billing.Stay) {
	ch.addExtra(stay, time.Time{}, extraPause)
	ch.call.Failover.Save()
}

func (ch *Charge) addExtra(stay *billing.Stay, used time.Time, pause time.Duration) {
	if ch.extras == nil {
		ch.extras = map[store.Service]*Extra{}
	}
	ch.extras[stay.Participant.Rate.Service] = &Extra{Stay: stay, used: used, expires: ch.call.Now().Add(pause)}
}

// EndExtra settles the open period of an extra service, if there is one.
func (ch *Charge) EndExtra(service store.Service, cause store.ReleaseCause) {
	if ch.extras[service] != nil {
		ch.settleExtra(service, ch.evidenceInCall(ch.call.Now(), cause))
	}
}

func (e *Extra) evidence() ending.Stay {
	return ending.Stay{Secondary: true, Unused: e.used.IsZero(), LastUsed: e.used}
}

func (ch *Charge) settleExtra(service store.Service, e ending.Evidence) {
	extra := ch.extras[service]
	extra.Stay.Participant.ConferenceID = extra.conference // for the usage record only
	e.Stay = extra.evidence()
	ch.replicated.noteEnd(extra.Stay, ch.call.Now())
	x, rule := extra.Stay.End(e, nil)
	delete(ch.extras, service)
	ch.call.Step(string(service), "ended", charged(x, rule))
}

// meterExtra ends a period after a pause, or else extends its reservation. The call goes on when that fails.
func (ch *Charge) meterExtra(ctx context.Context, service store.Service, now time.Time) {
	switch e := ch.extras[service]; {
	case now.After(e.expires):
		ch.EndExtra(service, store.CauseEnded)
	case e.Stay.Tick(ctx, now).Kind == billing.End:
		cause, reason := store.CauseFunds, store.ErrInsufficientFunds
		if errors.Is(e.Stay.Lack(), billing.ErrOutage) {
			cause, reason = store.CauseOutage, billing.ErrOutage
		}
		ch.EndExtra(service, cause)
		ch.call.Emit(ExtraExhausted{service, reason})
	}
}
