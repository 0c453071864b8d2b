package callflow

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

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
)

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

func (p from) Hangup(_ context.Context, node store.Place, q conference.HangupQuery) (conference.Hangup, error) {
	return p.at(node).Focus.Hangup(q), nil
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

var errUnreachable = errors.New("the node cannot be reached")

func (p *pair) takeoverWithin(time.Duration) time.Duration {
	if p.expecting == nil {
		return 0
	}
	return p.expecting()
}
