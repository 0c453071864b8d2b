package callflow

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/peermedia"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites"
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

// Routes and Shown serve outbound calls, which all go to one phone.
func (p from) Routes(_ context.Context, number string) ([]routing.Route, error) {
	address := p.phone.get()
	if "+"+number == secondNumber {
		address = p.second.get()
	}
	if p.dead.get() != "" && p.self.Node == "a" {
		address = p.dead.get()
	}
	ways := []routing.Route{{Carrier: store.Carrier{ID: "phone", Name: "phone", Address: address, Transport: "udp"}}}
	if sip := p.carrierSIP.Load(); sip != nil {
		ways[0].Carrier.SIP = *sip
	}
	if "+"+number == secondNumber && p.spare.get() != "" {
		ways = append(ways, routing.Route{Carrier: store.Carrier{ID: "spare", Name: "spare", Address: p.spare.get(), Transport: "udp"}})
	}
	return ways, nil
}

func (p from) IsCarrier(ctx context.Context, to signaling.Contact) (bool, error) {
	return trunk.NewRouteTable(p.store, clockwork.NewRealClock()).IsCarrier(ctx, to)
}

// Elsewhere is another node, as if it were at another site.
func (p from) Elsewhere() []store.Place {
	if p.self.Node != "a" {
		return nil
	}
	return []store.Place{{Site: "there", Node: "c"}}
}

func (p from) Reroute(ctx context.Context, node store.Place, r outbound.Reroute) error {
	if err := p.reach(node); err != nil {
		return err
	}
	if err := p.at(node).Dialer.Reroute(ctx, p.self, r); err != nil || !p.mute.Load() {
		return err
	}
	return outbound.ErrUnsure
}

func (p from) Outcome(_ context.Context, node store.Place, call store.CallID, e store.Ending) error {
	p.at(node).Dialer.Outcome(call, e)
	return nil
}

func (p from) Progress(_ context.Context, node store.Place, progress outbound.Progress) error {
	p.at(node).Dialer.Progress(progress)
	return nil
}

func (p from) EarlyKey(_ context.Context, node store.Place, key focus.EarlyKey) error {
	p.at(node).Focus.EarlyKey(key)
	return nil
}

func (p from) Message(ctx context.Context, node store.Place, m member.Message) (int, error) {
	return p.at(node).Members.Message(ctx, m), nil
}

func (p from) OfferFax(ctx context.Context, node store.Place, o peermedia.FaxOffer) (negotiation.Reply, error) {
	return p.at(node).Bridges.OfferFax(ctx, o), nil
}

func (p *pair) ShortRoutes(ctx context.Context, s routing.Short) ([]routing.Route, error) {
	return trunk.NewRouteTable(p.store, clockwork.NewRealClock()).ShortRoutes(ctx, s)
}

func (*pair) NumberOf(context.Context, store.CustomerID, string) (string, bool, error) {
	return "", false, nil
}

func (p *pair) Shown(context.Context, store.Room, store.Account) (string, error) {
	return testNumber, nil
}

// proofs makes plain-text tokens; signing is tested in its own package.
type proofs struct {
	mu    sync.Mutex
	known map[string]focus.InviteToken
}

func (p *proofs) Sign(h focus.InviteToken, sipCallID string) (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.known[sipCallID] = h
	return "proof of " + sipCallID, nil
}

func (p *proofs) Verify(header, sipCallID string) (focus.InviteToken, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h, known := p.known[sipCallID]
	if !known || header != "proof of "+sipCallID {
		return focus.InviteToken{}, errors.New("forged")
	}
	return h, nil
}

// Locate: the room runs at the focus.
func (p *pair) Locate(_ context.Context, _ store.Room, over sites.Assignment) (sites.Assignment, error) {
	if p.locating != nil {
		p.locating()
	}
	if p.homeless.Load() {
		return sites.Assignment{}, errors.New("no node of the home site responds")
	}
	if cut := p.partition.Load(); cut != nil {
		return cut.locate(*p.focus.Load(), over), nil
	}
	return sites.Assignment{Focus: *p.focus.Load(), Kind: store.KindMain, Epoch: max(7, over.Epoch+1)}, nil
}

func (p *pair) Follow(ctx context.Context, room store.Room, _, over sites.Assignment) (sites.Assignment, error) {
	return p.Locate(ctx, room, over)
}

func (p *pair) Main(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error) {
	if cut := p.partition.Load(); cut != nil {
		return cut.main()
	}
	return p.Locate(ctx, room, over)
}

func (p *pair) Around(context.Context, store.Room, sites.Assignment, sites.Assignment) (sites.Assignment, error) {
	if p.parted.Load() {
		return p.moveToC(), nil
	}
	if p.silent.IsValid() {
		return sites.Assignment{Focus: store.Place{Site: "here", Node: "a"}, Kind: store.KindLocal, Epoch: 9}, nil
	}
	return sites.Assignment{}, sites.ErrNoOtherNode
}

func (p *pair) Anchor(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error) {
	return p.Locate(ctx, room, over)
}

func (p *pair) Current(store.RoomID) (sites.Assignment, bool) { return sites.Assignment{}, false }

func (p *pair) MayReturn(store.Room) bool    { return false }
func (p *pair) Healing(store.Room) bool      { return false }
func (p *pair) Healed(store.Room, bool) bool { return p.healed.Load() }

func (p *pair) at(node store.Place) *Engine { return p.nodes[node.Node].engine }

func (p *pair) SIP(node store.Place) (netip.AddrPort, bool) {
	if p.silent.IsValid() {
		return p.silent, true
	}
	return p.nodes[node.Node].sip.Addrs()[0].Addr, true
}
func (p from) Reserve(ctx context.Context, node store.Place, r focus.Reservation) (focus.Reserved, error) {
	if err := p.reach(node); err != nil {
		return focus.Reserved{}, err
	}
	select {
	case err := <-p.fails:
		return focus.Reserved{}, err
	default:
		p.seated.Add(1)
		r.From = p.self
		return p.at(node).Focus.Reserve(ctx, r)
	}
}
func (p from) Cancel(_ context.Context, node store.Place, id store.ParticipantID) error {
	p.at(node).Focus.Cancel(p.self, id)
	return nil
}
func (p from) Key(_ context.Context, node store.Place, id store.ParticipantID, digit byte) error {
	if err := p.reach(node); err != nil {
		return err
	}
	return p.at(node).Focus.Key(p.self, id, digit)
}
func (p from) Hold(_ context.Context, node store.Place, id store.ParticipantID, held bool) error {
	return p.at(node).Focus.Hold(p.self, id, held)
}
func (p from) Command(ctx context.Context, node store.Place, id store.ParticipantID, k conference.Command) error {
	if err := p.reach(node); err != nil {
		return err
	}
	select {
	case err := <-p.unsent:
		return err
	default:
		return p.at(node).Focus.Command(ctx, p.self, id, k)
	}
}
func (p from) Say(_ context.Context, node store.Place, id store.ParticipantID, prompts []prompt.ID) error {
	return p.at(node).Focus.Say(p.self, id, prompts)
}

func (p from) Count(_ context.Context, node store.Place, q concurrency.Query) ([]int, error) {
	return p.at(node).Limits.Count(q), p.reach(node)
}

func (p from) Others() (list []store.Place) {
	for name := range p.nodes {
		if name != p.self.Node {
			list = append(list, store.Place{Site: "here", Node: name})
		}
	}
	return list
}

func (p from) Replace(ctx context.Context, node store.Place, r transfer.Replacement) (transfer.Replaced, error) {
	return p.at(node).Transfers.Replace(ctx, r), nil
}

func (p from) Transfer(_ context.Context, node store.Place, id store.ParticipantID, to conference.Transfer) error {
	return p.at(node).Focus.Transfer(p.self, id, to)
}

func (p from) PeerReport(_ context.Context, node store.Place, r focus.PeerReport) (bool, error) {
	return p.at(node).Focus.PeerReport(r), nil
}

func (p from) LoseParty(_ context.Context, node store.Place, lost conference.LostParty) error {
	return p.at(node).Focus.LoseParty(lost)
}

// from is a node's fake RPC client.
type from struct {
	*pair
	self store.Place
}

func (p from) UpdateState(_ context.Context, node store.Place, id store.ParticipantID, st roster.ParticipantState) error {
	if p.quiet == "" || p.quiet == p.self.Node {
		select {
		case err := <-p.untold:
			return err
		default:
		}
	}
	err := p.at(node).Members.UpdateState(p.self, id, st)
	if err == nil {
		p.told.Add(1)
	}
	if p.stands != nil {
		p.stands <- true
	}
	return err
}
func (p from) Media(_ context.Context, node store.Place, ids []store.ParticipantID) (map[store.ParticipantID]mediastats.Report, error) {
	if err := p.reach(node); err != nil {
		return nil, err
	}
	if p.deaf.Load() {
		return nil, errors.New("no answer")
	}
	return p.at(node).Focus.Media(p.self, ids), nil
}
func (p *pair) Qualities(ctx context.Context, node store.Place, callers []store.ParticipantID) (map[store.ParticipantID]mediastats.Quality, error) {
	return p.at(node).Members.Qualities(ctx, callers), nil
}

func (p from) MediaEnded(_ context.Context, node store.Place, id store.ParticipantID, r mediastats.Report) error {
	return p.at(node).Members.MediaEnded(p.self, id, r)
}
func (p from) Running(_ context.Context, node store.Place, q conference.Query) ([]conference.Running, error) {
	return p.nodes[node.Node].host.Running(q), p.reach(node)
}
func (p *pair) Cut(string) bool                               { return false }
func (p *pair) Alive(store.Place) bool                        { return true }
func (p from) Ping(_ context.Context, node store.Place) error { return p.reach(node) }

func (p *pair) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

var errUnreachable = errors.New("the node cannot be reached")

const (
	testNumber   = "5550100"
	testCode     = "1234"
	mediaTimeout = 10 * time.Second
)

// nodeSetting changes a node's configuration before it starts. A later change would race with the node's goroutines.
type nodeSetting struct {
	node  string
	apply func(*Config)
}

func mediaTimeoutAt(node string, timeout time.Duration) nodeSetting {
	return nodeSetting{node, func(c *Config) { c.MediaTimeout = timeout }}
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
