package callback

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const (
	// delay gives the phone time to be free again.
	delay = 3 * time.Second
	// minInterval is the least time between two callbacks to one phone, since anybody may claim to be it.
	minInterval = 30 * time.Second
	// maxRecent phones are remembered for that.
	maxRecent = 4096
)

// Phones has the phones that are called back.
type Phones interface {
	CallbackPhone(ctx context.Context, s store.Scope, number string) (store.CallbackPhone, error)
}

// Application is a call.Factory and an outbound.Greeter.
type Application struct {
	node      *call.Node
	dialer    *outbound.Dialer
	catalogue directory.Catalogue
	phones    Phones

	mu     sync.Mutex
	recent map[string]time.Time // by number
}

// New returns the application.
func New(node *call.Node, dialer *outbound.Dialer, catalogue directory.Catalogue, phones Phones) *Application {
	return &Application{node: node, dialer: dialer, catalogue: catalogue, phones: phones, recent: map[string]time.Time{}}
}

// Accept rejects every call: with 480 if the caller will be called back, and otherwise with 403.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	rejection := &call.Rejection{Status: 403, Step: "callback"}
	c.Row.CustomerID = c.Target.CustomerID
	switch phone, err := servedPhone(ctx, a.phones, c.Target, a.node.Country.Read(c.Row.From).Key()); {
	case errors.Is(err, store.ErrNotFound):
		rejection.Detail = "the caller's phone is not listed for this number"
	case err != nil:
		rejection = c.StoreFailed("callback", err)
	case !c.Party.Asserted:
		rejection.Detail = call.ErrNotAsserted.Error()
	case !a.allow(phone.Number):
		rejection.Detail = "it was rung a moment ago"
	default:
		rejection.Status, rejection.Detail, c.Row.CustomerID = 480, "the caller is rung back", phone.CustomerID
		a.ringBackLater(phone, "call "+string(c.Row.ID))
	}
	return call.Acceptance{}, rejection
}

// Restore fails, because no inbound call of this application is ever answered.
func (a *Application) Restore(*call.Call, *call.Checkpoint) (call.App, error) {
	return nil, errors.New("a call to a callback number cannot fail over")
}

// servedPhone finds a phone among those that a callback number serves: its customer's or, for a shared number, those that an operator
// has granted. A customer's own list does not count there, because it could name anybody's phone.
func servedPhone(ctx context.Context, phones Phones, called dialplan.Handler, caller string) (store.CallbackPhone, error) {
	if fault.Planted(fault.CallbackTaken) {
		return phones.CallbackPhone(ctx, store.Scope{}, caller)
	}
	phone, err := phones.CallbackPhone(ctx, store.Scope{CustomerID: called.CustomerID}, caller)
	if errors.Is(err, store.ErrConflict) || err == nil && called.CustomerID == "" && phone.Ungranted {
		return store.CallbackPhone{}, store.ErrNotFound
	}
	return phone, err
}

// allow reports whether a phone may be called back now, and notes that it is.
func (a *Application) allow(number string) bool {
	now := a.node.Clock.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.recent, func(_ string, at time.Time) bool { return now.Sub(at) >= minInterval })
	if _, recently := a.recent[number]; recently || len(a.recent) >= maxRecent {
		return false
	}
	a.recent[number] = now
	return true
}

func (a *Application) ringBackLater(phone store.CallbackPhone, by string) {
	a.node.Tasks.Go("callback", func() {
		<-a.node.Clock.After(delay)
		ctx, cancel := a.node.StoreContext(context.Background())
		defer cancel()
		if _, err := a.RingBack(ctx, phone, "", by); err != nil {
			a.node.Logger.Info("callback failed", "number", phone.Number, "reason", err)
		}
	})
}

// RingBack calls a phone, and connects it to the number to. If that is empty, it uses the phone's fixed destination, or else asks the
// user for one. It returns as outbound.Dialer.Invite does.
func (a *Application) RingBack(ctx context.Context, phone store.CallbackPhone, to, by string) (store.CallID, error) {
	account, err := a.catalogue.Account(ctx, store.Scope{}, phone.AccountID)
	if err != nil {
		return "", err
	}
	number := "+" + phone.Number
	if to == "" && phone.To != "" {
		to = "+" + phone.To
	}
	if to != "" {
		return a.dialer.Connect(ctx, outbound.Connection{Account: account, First: number, Second: to, By: by})
	}
	room := outbound.TwoPartyRoom(account, number, a.node.Place.Site)
	return a.dialer.Invite(ctx, outbound.Invitation{
		Room: room, Role: store.RoleModerator, Origin: dialplan.FromRoom, To: dialplan.Number(number), By: by,
	})
}
