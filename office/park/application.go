package park

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Application is a call.Factory.
type Application struct {
	node      *call.Node
	dialer    *outbound.Dialer
	directory directory.Directory
	cluster   *Cluster // nil outside a cluster

	reserving sync.Mutex // makes the test and the taking of a slot one step
}

// New returns the application. In a cluster, call Join.
func New(node *call.Node, dialer *outbound.Dialer, names directory.Directory) *Application {
	return &Application{node: node, dialer: dialer, directory: names}
}

// Accept parks a call that was transferred or forwarded to a slot. A phone that dials the slot retrieves the call.
func (a *Application) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	c.Payer = call.PayerOf(c.Target)
	if c.Peer().Internal {
		return a.park(ctx, c)
	}
	return a.retrieve(ctx, c)
}

// Restore publishes a parked call at once, so that its slot is never seen empty.
func (a *Application) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	var s Saved
	if err := cp.Decode(&s); err != nil || s.Parked == nil {
		return &retriever{app: a, call: c}, err
	}
	c.Payer = call.PayerOf(c.Target)
	hairpin.Declare(c, roster.UseWaiting)
	a.attach(c, *s.Parked).publish()
	return call.Music{Call: c}, nil
}

func slotOf(c *call.Call) activity.Party {
	return activity.Party{Customer: c.Target.CustomerID, Name: activity.Slot(c.Target.Feature.Argument)}
}

func reject(status int, detail string) *call.Rejection {
	return &call.Rejection{Status: status, Step: "park", Detail: detail}
}

func (a *Application) park(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	// The outbound call waits for this answer, so its room does not change meanwhile.
	if other := hairpin.Other(c); other == nil || !member.Of(other).Policy().TwoParty {
		return call.Acceptance{}, reject(403, "only a party of a two-party call can be parked")
	}
	now := c.Now()
	shown := identity.Present(c.Identity(), identity.Phone, identity.Payer{Customer: c.Payer.Customer})
	shown.Name = cmp.Or(a.directory.ContactName(ctx, c.Payer.Customer, c.Node.Country.Read(shown.Number)), shown.Name)
	p := a.attach(c, state{
		Parker: a.parkerOf(c), Number: shown.Number, Name: shown.Name, Since: now.UTC(), RingsAt: now.Add(a.settings(c).ParkTime),
	})
	if !a.reserve(p) || a.cluster.occupies(ctx, slotOf(c)) {
		return call.Acceptance{}, reject(486, "the slot is occupied")
	}
	hairpin.Declare(c, roster.UseWaiting)
	c.Step("park", call.OK, strings.TrimSpace("slot "+c.Target.Feature.Argument+" "+p.state.Parker))
	return call.Acceptance{App: call.Music{Call: c}}, nil
}

// reserve publishes a call unless its slot is known to be occupied. Two nodes may do so at once. Each asks the others afterwards, so at
// most one of them parks its call.
func (a *Application) reserve(p *parked) bool {
	a.reserving.Lock()
	defer a.reserving.Unlock()
	free := len(a.node.Activity.Of(slotOf(p.call))) == 0
	if free {
		p.publish()
	}
	return free
}

// occupies reports whether a call of this node is in a slot.
func (a *Application) occupies(slot activity.Party) bool {
	return slices.ContainsFunc(a.node.Activity.Of(slot), func(d activity.Dialog) bool { return d.Node == a.node.Place })
}

// parkerOf returns the SIP user that has transferred a call, or "". Only a transfer of ours gives a hairpin's call a Referred-By.
func (a *Application) parkerOf(c *call.Call) string {
	for _, h := range slices.Backward(c.Party.Headers) {
		if h.Name == "Referred-By" {
			return strings.TrimSuffix(strings.TrimPrefix(h.Value, "<sip:"), "@"+a.directory.Realm+">")
		}
	}
	return ""
}

// settings returns those of a call's office, with the defaults of its times filled in.
func (a *Application) settings(c *call.Call) store.Office {
	ctx, cancel := a.node.StoreContext(context.Background())
	defer cancel()
	o := a.directory.Settings(ctx, c.Target.CustomerID)
	o.ParkTime, o.RingTime = cmp.Or(o.ParkTime, store.DefaultParkTime), cmp.Or(o.RingTime, store.DefaultRingTime)
	return o
}
