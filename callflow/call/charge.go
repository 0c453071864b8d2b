package call

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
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

// PayerOf returns the payer of a call to a service of an office.
func PayerOf(service dialplan.Handler) Payer {
	return Payer{Customer: service.CustomerID, Account: service.Forwarding.AccountID}
}

// Charge meters and settles the call's stay. One stay can span a dial-out and several conferences.
type Charge struct {
	// Stay is the billed session, or nil while the call costs nothing.
	Stay *billing.Stay
	// Conferencing is a second stay for the time in an ad-hoc conference, or nil. It ends with Stay at the latest.
	Conferencing *billing.Stay

	call          *Call
	extras        map[store.Service]*Extra
	silentSince   time.Time // see ending.Evidence
	inherited     bool      // likewise
	limit         timeLimit
	replicated    replicatedStays
	interruptions interruptions
}

// Participant returns the record of a stay that Call.Payer is to pay for.
func (ch *Charge) Participant(id store.ParticipantID) store.Participant {
	c := ch.call
	remote, local := c.Numbers()
	return store.Participant{
		ID: id, RoomID: c.Payer.Service, CustomerID: c.Payer.Customer, AccountID: c.Payer.Account, CallID: c.Row.ID, Role: c.Payer.Role,
		Caller: remote, Called: local, Concealed: c.concealed(), Ingress: c.Node.Place, Focus: c.Node.Place, Incarnation: c.Node.Incarnation,
		User: ch.User(), FreeTime: store.FreeTime{AwaitsMedia: c.isWaived()},
	}
}

// AuthorizeInbound makes Call.Payer pay for an inbound call from its answer. answerWithin bounds the early media of a call that
// is not answered yet.
func (ch *Charge) AuthorizeInbound(ctx context.Context, answerWithin time.Duration) (err error) {
	c := ch.call
	if limit := c.Node.Limits.Inbound; limit != nil && !c.Party.Local && c.Party.Customer != c.Payer.Customer {
		if err := limit(ctx, c); err != nil {
			c.RejectStatus = 486 // after a 503 a carrier would try the other nodes
			return err
		}
	}
	p := ch.Participant(store.NewParticipantID())
	p.Called, p.JoinedAt = c.Target.Number, c.Now().Add(answerWithin)
	if c.Answered() {
		p.JoinedAt = c.answeredAt
	}
	if contact := c.Target.Forwarding.Contact; contact != "" { // a callee pays, even if a colleague calls
		p.User = cmp.Or(c.Node.Users.UserAt(ctx, p.CustomerID, contact), p.User)
	}
	ch.Stay, err = c.Node.Billing.AuthorizeForwarded(ctx, p, c.Payer.ServiceName)
	return err
}

// Cover replaces a stay without a usage record by one of an inbound call, which began at since. caller is the other party, if any.
func (ch *Charge) Cover(ctx context.Context, since time.Time, caller string) error {
	c, old := ch.call, ch.Stay.Participant
	p := ch.Participant(old.ID) // the conference knows it by that
	p.JoinedAt, p.IngressTerm, p.Focus, p.Epoch = since, old.IngressTerm, old.Focus, old.Epoch
	p.Gaps = old.Gaps
	if c.Outgoing() {
		p.Caller, p.Called = cmp.Or(caller, p.Called), p.Caller
	}
	stay, err := c.Node.Billing.AuthorizeForwarded(ctx, p, c.Payer.ServiceName)
	if err == nil {
		ch.Stay = stay
	}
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
	return Earliest(at, ch.limit.end(ch.call))
}

// meter extends the reservations, and releases the call when the money for Stay or Conferencing runs out.
func (ch *Charge) meter(now time.Time) {
	if c := ch.call; c.Answered() && c.Party.Emergency == nil { // an unacknowledged call is free, so it must be of no use
		ch.Interrupted(c.Leg.Presence().AwaitAnswerReceipt(), now)
	}
	if c := ch.call; c.Answered() && c.Leg.ServiceAddress().IsValid() {
		quiet, _ := c.Leg.Quiet()
		ch.noteAddress(c.Failover.address().Missing, quiet, now)
	}
	ch.noteReplication()
	ch.meterGaps()
	unserved := ch.unservedSince(now)
	ch.saveOpenGap(unserved, now)
	for stay := range ch.stays {
		stay.Unserved(unserved)
		ch.noteMedia(stay)
		ch.meterStay(stay, now)
	}
	ch.limit.tick(ch.call, now)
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
		c.Emit(FundsLow{Neutral: errors.Is(stay.Lack(), billing.ErrOutage) || errors.Is(stay.Lack(), billing.ErrBlocked)})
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
	if errors.Is(reason, billing.ErrBlocked) {
		c.Step("funds", Refused, detail)
		c.Release(store.CauseBlocked)
		return
	}
	if errors.Is(reason, billing.ErrOutage) {
		c.Step("funds", Failed, detail)
		c.Release(store.CauseOutage, prompt.ServiceError)
		return
	}
	c.Step("funds", "used up", detail)
	c.Release(store.CauseFunds, prompt.FundsEnded)
}

// Waiver is a Part that can make a call free.
type Waiver interface {
	Part
	// Waives reports whether the caller has had nothing of the call so far.
	Waives() bool
}

func (c *Call) isWaived() bool {
	w, found := Find[Waiver](c)
	return found && w.Waives()
}

// noteMedia tells billing when a stay is no longer waived.
func (ch *Charge) noteMedia(stay *billing.Stay) {
	if stay.Participant.AwaitsMedia && !ch.call.isWaived() {
		ctx, cancel := ch.call.Node.StoreContext(context.Background())
		defer cancel()
		stay.NoteMedia(ctx)
	}
}
