package call

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/mediastats"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Payer is the account that a call belongs to, with the labels of its usage record. It is the zero value until that is known.
type Payer struct {
	Customer store.CustomerID
	Account  store.AccountID
	Language string // of the prompts; empty leaves it to the access number

	// Service and ServiceName identify the service in the usage record, and Role is the caller's role there. All are optional.
	Service     store.RoomID
	ServiceName string
	Role        store.Role
}

// Charge meters and settles the call's stay. One stay can span a dial-out and several conferences.
type Charge struct {
	// Stay is the billed session, or nil while the call costs nothing.
	Stay *billing.Stay
	// Conferencing is a second stay for the time in an ad-hoc conference, or nil. It ends with Stay at the latest.
	Conferencing *billing.Stay

	call   *Call
	extras map[store.Service]*Extra
}

// Participant returns the record of a stay that Call.Payer is to pay for.
func (ch *Charge) Participant(id store.ParticipantID) store.Participant {
	c := ch.call
	remote, local := c.Numbers()
	return store.Participant{
		ID: id, RoomID: c.Payer.Service, CustomerID: c.Payer.Customer, AccountID: c.Payer.Account, CallID: c.Row.ID, Role: c.Payer.Role,
		Caller: remote, Called: local, Ingress: c.Node.Place, Focus: c.Node.Place, Incarnation: c.Node.Incarnation,
	}
}

// AuthorizeInbound makes Call.Payer pay for an inbound call from its answer. answerWithin bounds the early media of a call that
// is not answered yet.
func (ch *Charge) AuthorizeInbound(ctx context.Context, answerWithin time.Duration) (err error) {
	c := ch.call
	p := ch.Participant(store.NewParticipantID())
	p.Called, p.JoinedAt = c.Number.Number, c.Now().Add(answerWithin)
	if c.Answered() {
		p.JoinedAt = c.answeredAt
	}
	ch.Stay, err = c.Node.Billing.AuthorizeForwarded(ctx, p, c.Payer.ServiceName)
	return err
}

// stays yields the call's open stays. The loop may end them.
func (ch *Charge) stays(yield func(*billing.Stay) bool) {
	for _, e := range ch.extras {
		if !yield(e.Stay) {
			return
		}
	}
	if ch.Conferencing != nil && !yield(ch.Conferencing) {
		return
	}
	if ch.Stay != nil {
		yield(ch.Stay)
	}
}

func (ch *Charge) due() (at time.Time) {
	for stay := range ch.stays {
		at = Earliest(at, stay.Deadline())
	}
	return at
}

// meter extends the reservations, and releases the call when the money for Stay or Conferencing runs out.
func (ch *Charge) meter(now time.Time) {
	for stay := range ch.stays {
		ch.meterStay(stay, now)
	}
}

func (ch *Charge) meterStay(stay *billing.Stay, now time.Time) {
	c, ctx := ch.call, context.Background()
	if !now.Before(stay.Deadline()) { // only then is the database queried
		var cancel context.CancelFunc
		ctx, cancel = c.Node.StoreContext(ctx)
		defer cancel()
	}
	if service := stay.Participant.Rate.Service; service.Extra() {
		ch.meterExtra(ctx, service, now)
		return
	}
	switch a := stay.Tick(ctx, now); a.Kind {
	case billing.Warn:
		c.Step("funds", "low", a.Left.Round(time.Second).String()+" left")
		c.Emit(FundsLow{Outage: errors.Is(stay.Lack(), billing.ErrOutage)})
	case billing.End:
		ch.Exhausted(stay.Lack())
	}
}

// Exhausted releases the call because its stay gets no more money. reason is nil if the funds are used up.
func (ch *Charge) Exhausted(reason error) {
	c, detail := ch.call, ""
	if reason != nil {
		detail = reason.Error()
	}
	if errors.Is(reason, billing.ErrOutage) {
		c.Step("funds", Failed, detail)
		c.Release(store.CauseOutage, prompt.ServiceError)
		return
	}
	c.Step("funds", "used up", detail)
	c.Release(store.CauseFunds, prompt.FundsEnded)
}

// Settle ends the stays, if there are any, and writes their usage records. If the call ends in an outage, they end at its beginning.
func (ch *Charge) Settle(at time.Time, cause store.ReleaseCause) {
	end := &Ending{Earliest(at, ch.call.Failover.stall.since), cause}
	if ch.call.broadcast(end); end.Cause != cause {
		ch.call.Row.Cause = end.Cause
	}
	at, cause = end.At, end.Cause
	for service := range ch.extras {
		ch.settleExtra(service, at, cause)
	}
	c, stay := ch.call, ch.Stay
	if stay == nil {
		return
	}
	if !c.Answered() {
		c.Emit(Settling{Participant: stay.Participant.ID})
		stay.Unanswered(at, cause)
		ch.Stay = nil
		return
	}
	var q mediastats.Quality
	if media := c.Leg.Media(); media != nil { // a call that failed over may have got no port
		q = mediastats.Of(media)
	}
	c.Emit(Settling{stay.Participant.ID, &q})
	c.Node.Grades.Add(q)
	ch.SettleConferencing(at, cause)
	stay.Rated(q.Inbound.Score(), q.Outbound.Score())
	encoded, err := json.Marshal(q)
	if err != nil {
		c.Log().Error("encoding the audio quality of a stay failed", "error", err)
	}
	x := stay.Settle(at, cause, encoded)
	ch.Stay = nil
	ch.settled(x)
}

// SettleConferencing ends the stay in an ad-hoc conference, if there is one. The call's own record has the audio quality.
func (ch *Charge) SettleConferencing(at time.Time, cause store.ReleaseCause) {
	if stay := ch.Conferencing; stay != nil {
		x := stay.Settle(at, cause, nil)
		ch.Conferencing = nil
		ch.settled(x)
	}
}

func (ch *Charge) settled(x store.XDR) {
	c := ch.call
	c.Step("settle", OK, charged(x))
	c.Log().Info("stay ended", "participant", x.ID, "cause", x.Cause, "duration", x.Duration, "amount", x.Total())
}

// charged describes a usage record for the trace.
func charged(x store.XDR) string {
	return x.Billed.String() + ", " + x.Total().String() + " " + x.Currency
}
