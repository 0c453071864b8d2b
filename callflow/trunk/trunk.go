package trunk

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// SilentTime is how long a carrier may take for its first answer, which is a matter of milliseconds. It begins anew for each of the
// carrier's servers.
const SilentTime = 4 * time.Second

// Leg places a call. leg.Leg implements it.
type Leg interface {
	Dial(ctx context.Context, r signaling.DialRequest, codecs []string) error
	// Encrypt sets the media profile of the next Dial.
	Encrypt(offeranswer.Profile)
}

// Call has the called number and the caller ID, both with their country code. An empty From is not shown.
type Call struct {
	To, From string
	// Customer is empty for a test call.
	Customer store.CustomerID
	// Caller has the rest of the caller's identity.
	Caller identity.Presentation
	Hops   int // Max-Forwards; 0 means the default
	// MayCall returns the paying account if it may call a number to which a carrier redirects. If it is nil, none may be called.
	MayCall func(ctx context.Context, number string) (store.Account, error)
	// Placed is called before each INVITE to a server of a carrier. It may be nil.
	Placed func()

	route    store.Route // of this attempt
	redirect *redirect   // that this attempt follows, if any
	hurried  bool        // this attempt has only stallTime to ring
}

// numberAt returns the called number in a carrier's format. A short number has no country code, and so no prefix before that.
func (c Call) numberAt(carrier store.Carrier) string {
	if c.route.Kind != store.RouteOrdinary {
		return c.To
	}
	return carrier.Before + c.To
}

// Outcome is the result of a call attempt.
type Outcome string

const (
	Answered Outcome = "answered"
	Busy     Outcome = "busy"
	NoAnswer Outcome = "no-answer" // it has rung, or cannot be reached now
	Declined Outcome = "declined"
	NoNumber Outcome = "no-such-number"
	Failed   Outcome = "failed" // the carrier is at fault
)

// Try is a call attempt through one carrier.
type Try struct {
	Carrier string
	Outcome Outcome
	Status  int // of the final response; 0: there was none
	Reason  string
	Began   time.Time
	Rang    time.Time // start of the ringing, or zero
	Ended   time.Time // the attempt

	// CarrierID is empty if a limit has prevented the attempt.
	CarrierID store.CarrierID

	progressed time.Time           // of the first provisional response above 100, or zero
	contacts   []signaling.Contact // of a redirect
	stalled    bool
}

var (
	errSilent = errors.New("timeout: no response from the carrier")
	// ErrRung ends a call that nobody answers.
	ErrRung = errors.New("no answer before the ring timeout")
)

// Dial tries the carriers in order, within one overall ring timeout, and returns the attempts. The last one's outcome is the call's;
// without routes there is none. An answered call counts toward its carrier's calls until done is called.
func (d *CarrierHealth) Dial(ctx context.Context, phone Leg, routes []routing.Route, c Call, ring time.Duration) (tries []Try, done func()) {
	clock := d.clock
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	rung := clock.AfterFunc(ring, func() { cancel(ErrRung) })
	defer rung.Stop()
	emergency, dialled := c.Caller.Emergency.IsCall(), c.To
	routes = c.withPlainRetries(d.order(routes))
	for i, last := 0, len(routes)-1; i < len(routes); i++ {
		w := routes[i]
		c.To, c.route, c.hurried = cmp.Or(w.Number, dialled), w.Route, emergency && i < last
		if emergency {
			w.Carrier.AtOnce, w.Carrier.PerSecond = 0, 0
		}
		if err := d.take(w.Carrier); err != nil {
			tries = append(tries, Try{Carrier: w.Carrier.Name, Outcome: Failed, Reason: err.Error(), Began: clock.Now(), Ended: clock.Now()})
			continue
		}
		t := d.call(ctx, phone, w.Carrier, c)
		tries = append(tries, t)
		d.countAttempt(ctx, w.Carrier, c.Customer, t)
		if t.Outcome == Answered {
			d.note(w.Carrier, t)
			return tries, func() {
				d.release(w.Carrier)
				d.countDuration(w.Carrier, clock.Since(t.Ended))
			}
		}
		d.release(w.Carrier)
		if ctx.Err() != nil { // nobody waits for the carrier any more
			break
		}
		d.note(w.Carrier, t)
		if t.Outcome != Failed && !emergency {
			break
		}
		if t.stalled { // it may only be slow, which is better than nothing
			routes = append(routes, w)
		}
	}
	return tries, func() {}
}

// try calls by one carrier.
func try(ctx context.Context, phone Leg, carrier store.Carrier, c Call, clock clockwork.Clock) Try {
	t := Try{Carrier: carrier.Name, CarrierID: carrier.ID, Began: clock.Now()}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silent := clock.AfterFunc(SilentTime, func() { cancel(errSilent) })
	defer silent.Stop()
	progressed := func() bool { return false }
	if c.hurried {
		progressed = clock.AfterFunc(stallTime, func() { cancel(errStalled) }).Stop
		defer progressed()
	}
	r := request(carrier, c)
	r.Trying = func() {
		silent.Reset(SilentTime)
		if c.Placed != nil {
			c.Placed()
		}
	}
	r.Progress = func(status int, _ []byte) {
		silent.Stop()
		if status > 100 {
			progressed()
			t.progressed = cmp.Or(t.progressed, clock.Now())
		}
		if status == 180 && t.Rang.IsZero() {
			t.Rang = clock.Now()
		}
	}
	codecs := carrier.Codecs
	if len(codecs) == 0 {
		codecs = defaultCodecs
	}
	phone.Encrypt(profile(carrier))
	err := phone.Dial(ctx, r, codecs)
	t.Ended = clock.Now()
	t.Outcome, t.Status, t.Reason = OutcomeOf(err)
	if signaling.RefusesMedia(err) && carrier.SRTP() != store.SRTPOff {
		t.Reason += " (SRTP was offered; for a carrier without it, set --srtp off)"
	}
	t.contacts, t.stalled = signaling.Redirects(err), errors.Is(err, errStalled)
	return t
}

// defaultCodecs are offered to a carrier that names none. With all codecs an INVITE exceeds one datagram, and some carriers drop
// fragments.
var defaultCodecs = []string{"PCMA", "PCMU", "G722", "G729"}

// OutcomeOf classifies the result of a leg's Dial.
func OutcomeOf(err error) (o Outcome, status int, reason string) {
	var refused *signaling.StatusError
	switch {
	case err == nil:
		return Answered, 200, ""
	case errors.Is(err, ErrRung):
		return NoAnswer, 0, ErrRung.Error()
	case errors.Is(err, errStalled):
		return Failed, 0, errStalled.Error()
	case errors.Is(err, errSilent) || errors.Is(err, signaling.ErrTimeout):
		return Failed, 0, errSilent.Error()
	case !errors.As(err, &refused):
		return Failed, 0, err.Error()
	case routing.MayTryNext(refused.Status):
		return Failed, refused.Status, refused.Reason
	}
	outcomes := map[int]Outcome{486: Busy, 600: Busy, 480: NoAnswer, 487: NoAnswer, 603: Declined, 607: Declined, 608: Declined}
	return cmp.Or(outcomes[refused.Status], NoNumber), refused.Status, refused.Reason
}
