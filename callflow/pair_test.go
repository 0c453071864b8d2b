package callflow

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// pair is two nodes that share a store. Everything is real except inter-node traffic other than SIP and RTP, which is direct method calls.
type pair struct {
	strangers atomic.Bool               // the nodes have not known each other's last runs
	lastHeard atomic.Pointer[time.Time] // of the node that calls are taken from; nil: now
	began     time.Time                 // of all nodes
	partition atomic.Pointer[partition]
	testing.TB
	store      *sqlstore.Store
	asked      *asked
	room       store.Room
	focus      atomic.Pointer[store.Place] // where the room's conference runs
	proofs     *proofs
	nodes      map[string]*testNode
	site       *keeping
	fails      chan error   // errors for successive seat requests
	untold     chan error   // errors for participant state updates
	unsent     chan error   // likewise for commands
	quiet      string       // when set: the only node for which that fails
	seated     atomic.Int64 // how often a seat was asked for
	told       atomic.Int64
	policy     billing.Policy
	old        bool                             // the nodes relay audio, like the previous release
	deaf       atomic.Bool                      // media queries get no response
	stands     chan bool                        // if set, signals a state update, for which the INVITE's answer waits
	held       func()                           // when set: before the call to the seat that was reserved
	joined     func()                           // when set: after the focus has answered that call, and before the ingress learns of it
	locating   func()                           // when set: before a conference is located
	expecting  func() time.Duration             // when set: how long a node expects a takeover
	silent     netip.AddrPort                   // when set: where calls between nodes go, and nobody answers
	parted     atomic.Bool                      // a and b are partitioned, except for RTP
	homeless   atomic.Bool                      // no conference can be located
	lost       atomic.Value                     // the name of a node that nobody reaches, but by SIP and RTP
	hushed     atomic.Bool                      // roster updates from b reach no other node
	unled      atomic.Bool                      // no node knows a leader of the site
	full       atomic.Bool                      // b refuses callers
	busy       atomic.Bool                      // new calls wait in the intake queue
	healed     atomic.Bool                      // callers of local conferences may come home
	mute       atomic.Bool                      // the response to a reroute request is lost
	phone      address                          // target of outbound calls
	second     address                          // target of calls to secondNumber
	carrierSIP atomic.Pointer[store.CarrierSIP] // of the first carrier; nil: the defaults
	spare      address                          // the carrier that is tried after second; empty: none
	dead       address                          // destination of node a's calls; empty: the phone
}

// address can be set while nodes run.
type address struct{ value atomic.Value }

func (a *address) set(to string) { a.value.Store(to) }

func (a *address) get() string {
	to, _ := a.value.Load().(string)
	return to
}

func (p *pair) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

const (
	testNumber   = "5550100"
	testCode     = "1234"
	mediaTimeout = 10 * time.Second
)

// nodeSetting changes a node's configuration before it starts. A later change would race with the node's goroutines.
type nodeSetting struct {
	node     string
	apply    func(*Config)
	applySIP func(*signaling.Config)
}

func mediaTimeoutAt(node string, timeout time.Duration) nodeSetting {
	return nodeSetting{node: node, apply: func(c *Config) { c.MediaTimeout = timeout }}
}

// newPair starts nodes a, b and c; the room's conference runs at b.
func newPair(t testing.TB, balance money.Amount, settings ...nodeSetting) *pair {
	return newPairWith(t, billing.DefaultPolicy(), balance, false, settings...)
}

// newOldPair starts nodes that relay their callers, as with nodes of the release before.
func newOldPair(t testing.TB, balance money.Amount, settings ...nodeSetting) *pair {
	return newPairWith(t, billing.DefaultPolicy(), balance, true, settings...)
}

func newPairWith(t testing.TB, policy billing.Policy, balance money.Amount, old bool, settings ...nodeSetting) *pair {
	return startPair(t, policy, balance, old, func(string) (*prompt.Library, error) { return loadPrompts() }, settings...)
}

func startPair(t testing.TB, policy billing.Policy, balance money.Amount, old bool, promptsOf func(string) (*prompt.Library, error),
	settings ...nodeSetting) *pair {
	testenv.Pace(t)
	p := &pair{TB: t, began: time.Now(), policy: policy, old: old, proofs: &proofs{known: map[string]focus.InviteToken{}},
		nodes: map[string]*testNode{},
		site:  &keeping{owner: map[store.CallID]string{}, states: map[store.CallID][]byte{}}, fails: make(chan error, 8), untold: make(chan error, 8), unsent: make(chan error, 8)}
	p.site.leaderless = p.unled.Load
	p.site.lost = func(node string, id store.CallID) { p.nodes[node].engine.Lost(id, false) }
	p.focus.Store(&store.Place{Site: "here", Node: "b"})
	p.store = sqltest.SQLite(t)
	p.asked = &asked{Store: p.store}
	p.fill(balance)
	for _, name := range []string{"a", "b", "c"} {
		prompts, err := promptsOf(name)
		p.must(err)
		p.start(name, prompts, settings)
	}
	return p
}

// loadPrompts takes longer than some tests do, so they share the result.
var loadPrompts = sync.OnceValues(func() (*prompt.Library, error) { return prompt.Load() })

func (p *pair) fill(balance money.Amount) {
	ctx, now := p.Context(), time.Now().UTC()
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Acme", CreatedAt: now}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "t", Currency: "USD"}
	account := store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: "acme", Currency: "USD", TariffID: tariff.ID, Balance: balance, CreatedAt: now}
	p.must(p.store.CreateCustomer(ctx, customer))
	p.must(p.store.CreateTariff(ctx, tariff))
	p.must(p.store.PutRate(ctx, store.Rate{TariffID: tariff.ID, Service: store.ServiceConferencing, Price: store.Price{PerMinute: money.MustParse("0.03"), First: time.Minute, Next: time.Minute}}))
	account.Calls = store.CallLimits{To: []string{store.AnyNumber}, Price: money.Unit, AtOnce: 1000, ADay: 1000 * money.Unit}
	p.must(p.store.PutRate(ctx, store.Rate{TariffID: tariff.ID, Service: store.ServiceOutgoing, Price: store.Price{PerMinute: money.MustParse("0.05"), First: time.Minute, Next: time.Minute}}))
	p.must(p.store.CreateAccount(ctx, account, "test"))
	p.must(p.store.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: testNumber, Application: store.ApplicationConference, CodeSpace: "x", Language: "en"}))
	p.must(p.store.CreateCallRule(ctx, store.CallRule{ID: store.NewRuleID(), Position: 1, Source: netip.MustParsePrefix("127.0.0.0/8"), Action: store.RuleTrust}))
	var err error
	p.room, err = p.store.CreateRoom(ctx, store.Room{ID: store.NewRoomID(), CustomerID: customer.ID, AccountID: account.ID, Name: "room", CodeSpace: "x",
		HostCode: "9876", GuestCode: testCode, HomeSite: "here", GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone,
		AnnounceCount: true, Music: true, CreatedAt: now, UpdatedAt: now}, 4)
	p.must(err)
}

// dial lets a phone call a node and key the code in.
func (p *pair) dial(ctx context.Context, n int, node string, o baresip.Options) *baresip.Phone {
	p.Helper()
	o.Name, o.Tone = fmt.Sprint("caller", n), tone.Caller(n)
	phone := baresip.Start(p, o)
	p.must(phone.Call(ctx, testNumber, p.nodes[node].sip.Addrs()[0].Addr.String()))
	p.must(phone.SendDigits(ctx, testCode+"#"))
	return phone
}

// eventually waits for what other goroutines bring about.
func (p *pair) eventually(what string, is func() bool) {
	p.Helper()
	deadline := time.After(30 * time.Second)
	for tick := time.NewTicker(10 * time.Millisecond); !is(); {
		select {
		case <-tick.C:
		case <-deadline:
			p.Fatal("never: ", what)
		}
	}
}

// entered waits until n callers of a node are in a conference. They may have a seat slightly earlier, and do not pay if they hang up then.
func (p *pair) entered(node string, n int) {
	p.Helper()
	p.eventually("they are in", func() bool { return p.nodes[node].engine.Staying() == n })
}

func (p *pair) xdrs() []store.XDR {
	p.Helper()
	list, err := p.store.ListXDRs(p.Context(), store.Scope{}, store.XDRFilter{}, store.Page{})
	p.must(err)
	return list
}

// nothingLeft checks that every port, seat and dialog is released.
func (p *pair) nothingLeft() {
	p.Helper()
	for name, n := range p.nodes {
		p.eventually("node "+name+" holds nothing", func() bool {
			return n.ports.InUse() == 0 && n.host.Load() == conference.Load{} && n.sip.Stats().Dialogs == 0 && n.engine.Calls() == 0
		})
	}
}

// in counts the participants of a node's conferences, wherever they are mixed.
func (p *pair) in(node string) (n int) {
	for _, c := range p.nodes[node].host.Conferences() {
		n += c.Seats()
	}
	return n
}

// leg returns the newest call of a node to a focus, or nil if it has none.
func (p *pair) leg(node string) *focusLeg {
	if f := p.nodes[node].engine.Members.Forwarded(); f.Mixed+f.Relayed == 0 {
		return nil
	}
	return p.nodes[node].lastLeg.Load()
}

// findCall returns a call of a node that matches.
func (p *pair) findCall(node string, match func(*call.Call) bool) *call.Call {
	p.Helper()
	c := p.nodes[node].engine.Node.Calls.Find(match)
	if c == nil {
		p.Fatal("node ", node, " has no such call")
	}
	return c
}

func (p *pair) onlyCall(node string) *call.Call {
	p.Helper()
	return p.findCall(node, func(*call.Call) bool { return true })
}
