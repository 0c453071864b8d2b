package callflow

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store"
)

// A call to a SIP user rings all of its telephones. Each is called by the node that it has registered at, for only that one
// gets through its NAT. The first that answers talks to the caller, as the second of two (connecting.go).

// Registrars are the other nodes, as far as registered telephones go.
type Registrars interface {
	// Elsewhere are the bindings that users have at other sites.
	Elsewhere(ctx context.Context, users []string) []registrar.Binding
	// StandIn is the node that calls the telephones of one: itself while it lives, else another of its site.
	StandIn(node store.Place) store.Place
	// Edge is the node that makes this one's calls to the outside; false: it makes them itself.
	Edge() (store.Place, bool)
	// The others are answered by the method of Engine with the same name.
	Ring(ctx context.Context, node store.Place, r Ringing) error
	Unring(ctx context.Context, node store.Place, call store.CallID) error
	Rung(ctx context.Context, node store.Place, r Rung) (wanted bool, err error)
}

// Ringing asks a node to call one telephone.
type Ringing struct {
	Call       store.CallID
	Room       store.Room
	By, Caller string
	Phone      *registrar.Binding // nil: the room is forwarded to a URI
	Steering   *Steering          `json:",omitempty"`
	Stay       *billing.StayState `json:",omitempty"` // for the telephone that answers; nil: the call has no record of its own
}

// Rung tells how far such a call has come. Without Answered it is the last word.
type Rung struct {
	Call     store.CallID
	Answered bool               // the telephone is picked up: is it the first?
	Cause    store.ReleaseCause // why it does not get to the caller; empty: it has
	HasStay  bool               `json:",omitempty"` // the call has taken Ringing.Stay over; an earlier release never does
}

// ringers are the calls to telephones that this node waits for, and those that it makes.
type ringers struct {
	mu     sync.Mutex
	forks  map[store.CallID]*fork
	making map[store.CallID]context.CancelFunc
}

// fork is the calls to one user's telephones.
type fork struct {
	nodes map[store.CallID]store.Place
	first store.CallID // that has answered; under the lock of ringers
	news  chan Rung    // has room for all that can come
	taken atomic.Bool  // a call has taken the stay over
}

// ringUser calls a user's telephones, and returns when one is with the caller, or none will be.
func (e *Engine) ringUser(ctx context.Context, in Invitation, caller string, user store.SIPUser) {
	phones := map[*registrar.Binding]store.Place{}
	for _, p := range e.Phones(ctx, []store.SIPUser{user})[user.Username] {
		if phones[&p] = p.Node; e.config.Registrars != nil {
			phones[&p] = e.config.Registrars.StandIn(p.Node)
		}
	}
	e.ringAll(ctx, in, caller, phones)
}

// ringAll has each telephone called by its node.
func (e *Engine) ringAll(ctx context.Context, in Invitation, caller string, phones map[*registrar.Binding]store.Place) {
	f := &fork{nodes: map[store.CallID]store.Place{}, news: make(chan Rung, 3*len(phones))}
	var calls []Ringing
	for p, node := range phones {
		r := Ringing{Call: in.callID(), Room: in.Room, By: in.By, Caller: caller, Phone: p, Steering: in.Steering}
		if in.stay != nil {
			r.Stay = new(in.stay.State(e.config.Clock.Now()))
		}
		if len(calls) > 0 {
			r.Call = store.NewCallID()
		}
		f.nodes[r.Call], calls = node, append(calls, r)
	}
	e.ringers.await(f)
	defer e.ringers.forget(f)
	var asked sync.WaitGroup
	for _, r := range calls {
		asked.Go(func() {
			if err := e.ringAt(ctx, f.nodes[r.Call], r); err != nil {
				e.config.Logger.Info("a telephone is not called", "call", r.Call, "node", f.nodes[r.Call].Node, "error", err)
				e.Rung(Rung{Call: r.Call, Cause: store.CauseError})
			}
		})
	}
	asked.Wait()
	cause := e.follow(f, in.Over)
	if !f.taken.Load() {
		in.unanswered(e.config.Clock.Now(), cmp.Or(cause, store.CauseMoved))
	}
	if cause != "" {
		in.Told(cause)
	} else if in.Joined != nil {
		in.Joined()
	}
}

// follow waits for what comes of the calls, and says why the caller talks to nobody.
func (e *Engine) follow(f *fork, over <-chan struct{}) store.ReleaseCause {
	limit := e.config.Clock.NewTimer(ringTime + joinTime) // for a node that is lost meanwhile
	defer limit.Stop()
	ringing, first := map[store.CallID]bool{}, store.CallID("")
	for id := range f.nodes {
		ringing[id] = true
	}
	defer e.unringAll(f, ringing)
	busy := false
	for len(ringing) > 0 || first != "" {
		select {
		case r := <-f.news:
			switch delete(ringing, r.Call); {
			case r.Answered:
				first, over = r.Call, nil // it tells what comes of it
				e.unringAll(f, ringing)
			case r.Call == first, r.Cause == store.CauseProgram, len(f.nodes) == 1 && r.Cause != store.CauseDeclined:
				return r.Cause
			case r.Cause == store.CauseDeclined && first == "": // by the user, for all telephones (RFC 3261 section 21.6.2)
				return store.CauseBusy
			}
			busy = busy || r.Cause == store.CauseBusy
		case <-over:
			return store.CauseCancelled
		case <-limit.Chan():
			return store.CauseNoAnswer
		}
	}
	if busy {
		return store.CauseBusy
	}
	return store.CauseNoAnswer
}

// joinTime is how long a telephone that was picked up may take to get to the caller.
const joinTime = 10 * time.Second

func (e *Engine) ringAt(ctx context.Context, node store.Place, r Ringing) error {
	if node == e.config.Place {
		return e.Ring(node, r)
	}
	return e.config.Registrars.Ring(ctx, node, r)
}

// unringAll ends the calls that still ring.
func (e *Engine) unringAll(f *fork, ringing map[store.CallID]bool) {
	for id := range ringing {
		if node := f.nodes[id]; node == e.config.Place {
			e.Unring(id)
		} else {
			e.inform(func(ctx context.Context) { _ = e.config.Registrars.Unring(ctx, node, id) }) // else it is not wanted when it answers
		}
	}
	clear(ringing)
}

func (r *ringers) await(f *fork) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range f.nodes {
		r.forks[id] = f
	}
}

func (r *ringers) forget(f *fork) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id := range f.nodes {
		delete(r.forks, id)
	}
}

// Rung takes news of a call to a telephone, and says whether that is wanted.
func (e *Engine) Rung(r Rung) (wanted bool) {
	e.ringers.mu.Lock()
	defer e.ringers.mu.Unlock()
	f := e.ringers.forks[r.Call]
	if f == nil || f.first != "" && f.first != r.Call {
		return false
	}
	if r.Answered {
		f.first = r.Call
	}
	if r.HasStay {
		f.taken.Store(true)
	}
	select {
	case f.news <- r:
	default:
	}
	return true
}

// Ring calls a telephone for a node. It does not wait.
func (e *Engine) Ring(from store.Place, r Ringing) error {
	wanted, unring := context.WithCancel(context.Background())
	var hasStay atomic.Bool
	tell := func(news Rung) bool {
		if news.Call, news.HasStay = r.Call, hasStay.Load(); from == e.config.Place {
			return e.Rung(news)
		}
		ctx, cancel := context.WithTimeout(context.Background(), rerouteTime)
		defer cancel()
		wanted, err := e.config.Registrars.Rung(ctx, from, news)
		return wanted && err == nil
	}
	contact := r.Room.Forward.Contact
	if r.Phone != nil {
		contact = r.Phone.User
	}
	c := e.contactCall(r.Call, r.Caller, Invitation{Room: r.Room, By: r.By, Contact: contact, Over: wanted.Done(), phone: r.Phone, Steering: r.Steering,
		first:  func() bool { return tell(Rung{Answered: true}) },
		Joined: func() { e.inform(func(context.Context) { tell(Rung{}) }) },
		Told:   func(cause store.ReleaseCause) { tell(Rung{Cause: cause}) }})
	if r.Stay != nil {
		c.invitation.takeStay = func(ctx context.Context, by store.Participant, at time.Time) *billing.Stay {
			defer hasStay.Store(true)
			return e.config.Billing.AnsweredHere(ctx, *r.Stay, by, at)
		}
	}
	if err := c.beginContact(); err != nil {
		unring()
		return err
	}
	c.flush()
	c.dialUntil(unring)
	return nil
}

// dialUntil makes a call that Unring can end. It does not wait.
func (c *call) dialUntil(unring context.CancelFunc) {
	e, id := c.engine, c.row.ID
	e.ringers.mu.Lock()
	defer e.ringers.mu.Unlock()
	e.ringers.making[id] = unring
	go func() {
		defer e.Unring(id)
		c.dialOut()
	}()
}

// Unring ends a call to a telephone, if that still rings.
func (e *Engine) Unring(call store.CallID) {
	e.ringers.mu.Lock()
	defer e.ringers.mu.Unlock()
	if unring := e.ringers.making[call]; unring != nil {
		delete(e.ringers.making, call)
		unring()
	}
}

// ringPhone calls a registered telephone, and says whether it is the one that talks to the caller.
func (c *call) ringPhone(ctx context.Context) bool {
	phone := c.invitation.phone
	c.row.Transport = transportOf(phone.Flow)
	r := c.toContact(phone.URI)
	r.To, r.Flow, r.Path = signaling.Party{User: phone.User, Host: phone.Flow.Local.String()}, &phone.Flow, phone.Path
	err := c.offerInTurn(ctx, r, phone.Flow)
	if errors.Is(err, signaling.ErrTransport) && listens(ctx, r) {
		r.Flow = nil
		err = c.offerInTurn(ctx, r, phone.Flow)
	}
	if err != nil {
		outcome, status, reason := trunk.OutcomeOf(err)
		c.row.SIPStatus, c.row.Cause = status, causes[outcome]
		c.step("telephone", string(outcome), phone.Flow.Remote.String()+": "+reason)
		return false
	}
	c.step("telephone", string(trunk.Answered), phone.Flow.Remote.String())
	if !c.invitation.first() {
		c.row.Cause = store.CauseCancelled
		c.leg.Hangup(200, "Call completed elsewhere")
		return false
	}
	c.phone = c.engine.phoneBy(phone.User, phone.Flow)
	c.contactAnswered(ctx)
	return true
}

// listens says whether a telephone whose connection is gone can be connected to. That is tried only at the host that it has registered
// from: else a user could have any host called.
func listens(ctx context.Context, r signaling.DialRequest) bool {
	if r.Flow.Network != "TCP" || len(r.Path) > 0 {
		return false
	}
	at, err := signaling.DialRequest{Target: r.Target}.Lookup(ctx)
	return err == nil && !slices.ContainsFunc(at, func(a netip.AddrPort) bool { return a.Addr() != r.Flow.Remote.Addr() })
}

// offerInTurn calls with one kind of media after the other: a REGISTER does not tell which a telephone takes.
func (c *call) offerInTurn(ctx context.Context, r signaling.DialRequest, by signaling.Flow) (err error) {
	plain, sdes, dtls := offeranswer.Profile{}, offeranswer.Profile{Keying: offeranswer.SDES}, offeranswer.Profile{Keying: offeranswer.DTLS}
	profiles := []offeranswer.Profile{plain, sdes, dtls}
	switch {
	case by.WebSocket():
		profiles = []offeranswer.Profile{{Keying: offeranswer.DTLS, Transport: "UDP/TLS/RTP/SAVPF", ICE: true, Mid: "0", Bundle: true}}
	case by.Encrypted():
		profiles = []offeranswer.Profile{sdes, dtls, plain}
	}
	for _, p := range profiles {
		c.leg.Encrypt(p)
		var refused *signaling.StatusError
		if err = c.leg.Dial(ctx, r, nil); !errors.As(err, &refused) || refused.Status != 488 && refused.Status != 606 {
			break
		}
	}
	return err
}
