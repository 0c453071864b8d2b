package focus

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/singleflight"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Peers makes the focus's RPCs to other nodes.
type Peers interface {
	// EarlyKey is served by Service.EarlyKey.
	EarlyKey(ctx context.Context, node store.Place, key EarlyKey) error
	// UpdateState sends a relayed caller's participant state to its ingress.
	UpdateState(ctx context.Context, node store.Place, p store.ParticipantID, st roster.ParticipantState) error
	// MediaEnded sends the final media report of a relayed caller to its ingress.
	MediaEnded(ctx context.Context, node store.Place, p store.ParticipantID, r mediastats.Report) error
	// Running queries the conferences of a node.
	Running(ctx context.Context, node store.Place, q conference.Query) ([]conference.Running, error)
	// Others returns all other live nodes.
	Others() []store.Place
	// Alive reports whether gossip considers a node alive.
	Alive(node store.Place) bool
}

// Config is what a Service depends on. Peers and InviteTokens are nil outside a cluster.
type Config struct {
	Host         *conference.Host
	Locator      Locator
	Peers        Peers
	InviteTokens InviteTokens
	// LocalTerm returns the term of a participant whose call this node has itself, or 0.
	LocalTerm func(store.ParticipantID) uint64
}

// Service is the focus role of a node. The parameter from of its RPC handlers is the authenticated calling node.
type Service struct {
	node    *call.Node
	config  Config
	refused atomic.Uint64

	timetables singleflight.Group // by room

	mu           sync.Mutex
	reservations map[store.ParticipantID]*reservation
	participants map[store.ParticipantID]*participant // by the newest call
}

// New returns the focus role of a node.
func New(node *call.Node, c Config) *Service {
	return &Service{
		node: node, config: c,
		reservations: map[store.ParticipantID]*reservation{}, participants: map[store.ParticipantID]*participant{},
	}
}

// ServeInvite handles an INVITE from an ingress. It returns false if the INVITE has no token.
func (s *Service) ServeInvite(ctx context.Context, in *signaling.Invite) bool {
	tokens := in.Header(TokenHeader)
	if len(tokens) == 0 {
		return false
	}
	h, err := s.verify(tokens[0], in)
	p := newParticipant(s, s.node.RowOf(in), h)
	if err != nil {
		s.refused.Add(1)
		p.Log().Warn("forwarded call refused", "source", in.Source(), "error", err)
		_ = in.Reject(signaling.Rejection{Status: 403}) // fails only if the caller has given up
		return true
	}
	r, found := s.claim(p)
	if !found {
		p.Log().Warn("forwarded call refused: its node has reserved no seat for it, or the reservation has expired")
		_ = in.Reject(signaling.Rejection{Status: 480})
		return true
	}
	p.serve(ctx, in, r)
	return true
}

func (s *Service) verify(token string, in *signaling.Invite) (InviteToken, error) {
	if s.config.InviteTokens == nil {
		return InviteToken{}, errors.New("this node is in no cluster")
	}
	h, err := s.config.InviteTokens.Verify(token, in.CallID())
	if err == nil && in.Node() != "" && in.Node() != NodeName(h.From) {
		return InviteToken{}, fmt.Errorf("node %s has sent a token of node %s", in.Node(), NodeName(h.From))
	}
	return h, err
}

// RefusedTokens returns how many INVITEs had an invalid token.
func (s *Service) RefusedTokens() uint64 { return s.refused.Load() }

// Shutdown releases the callers of other nodes. It does not wait.
func (s *Service) Shutdown() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.participants {
		p.Shutdown()
	}
}

// Participant returns the leg and the seat of another node's caller, or nil.
func (s *Service) Participant(id store.ParticipantID) (*leg.Leg, *conference.Seat) {
	if p := s.participant(id); p != nil {
		return p.Leg, p.seat
	}
	return nil, nil
}

func (s *Service) participant(id store.ParticipantID) *participant {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.participants[id]
}

func (s *Service) remove(p *participant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.participants[p.id] == p {
		delete(s.participants, p.id)
	}
}

func (s *Service) participantOf(from store.Place, id store.ParticipantID) (*participant, error) {
	if p := s.participant(id); p != nil && p.ingress == from {
		return p, nil
	}
	return nil, fmt.Errorf("participant %s: %w", id, ErrNoSuchCaller)
}

// relayed queues work for a caller whom this node mixes. An ingress that mixes does such work itself.
func (s *Service) relayed(from store.Place, id store.ParticipantID, do func(*participant)) error {
	p, err := s.participantOf(from, id)
	if err == nil && !p.mixedAtIngress {
		p.Leg.Do(func() { do(p) })
	}
	return err
}

// Key takes a DTMF digit that the ingress of a relayed caller got by SIP INFO.
func (s *Service) Key(from store.Place, id store.ParticipantID, digit byte) error {
	return s.relayed(from, id, func(p *participant) { p.Leg.Press(digit) })
}

// Hold notes that a relayed caller has put the call on hold or resumed it.
func (s *Service) Hold(from store.Place, id store.ParticipantID, held bool) error {
	return s.relayed(from, id, func(p *participant) {
		p.held = held
		p.seat.Hold(held)
	})
}

// Say plays prompts to a relayed caller.
func (s *Service) Say(from store.Place, id store.ParticipantID, prompts []prompt.ID) error {
	return s.relayed(from, id, func(p *participant) { p.seat.Say(prompts...) })
}

// Command executes a caller's command, after its earlier ones.
func (s *Service) Command(ctx context.Context, from store.Place, id store.ParticipantID, k conference.Command) error {
	k.By = conference.By{Participant: id}
	switch k.Verb {
	case conference.Hold, conference.RaiseHand, conference.Leave:
		k.Participant = id // nobody does these for others
	}
	p, err := s.participantOf(from, id)
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	p.Leg.Do(func() { done <- p.execute(k) })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("execute a caller's command: %w", ctx.Err())
	}
}

// Transfer executes a caller's transfer.
func (s *Service) Transfer(from store.Place, id store.ParticipantID, to conference.Transfer) error {
	p, err := s.participantOf(from, id)
	if err != nil {
		return err
	}
	return p.seat.Transfer(to)
}

// PeerReport passes a failure on to the bridge, and reports whether the bridge is still open.
func (s *Service) PeerReport(r PeerReport) (open bool) {
	c, err := s.config.Host.Conference(r.Conference)
	if err == nil && r.Failure != nil {
		c.GiveUp(*r.Failure)
	}
	return err == nil && !c.Finished()
}

// Media returns reports on the callers of the node from. It leaves out those that this node does not know.
func (s *Service) Media(from store.Place, ids []store.ParticipantID) map[store.ParticipantID]mediastats.Report {
	now, leaderless := s.node.Clock.Now().UnixNano(), s.node.Replication.IsLeaderless()
	s.mu.Lock()
	defer s.mu.Unlock()
	reports := map[store.ParticipantID]mediastats.Report{}
	for _, id := range ids {
		if p := s.participants[id]; p != nil && p.ingress == from {
			p.polled.Store(now)
			if r, known := p.report(); known {
				r.Leaderless = leaderless
				reports[id] = r
			}
		}
	}
	return reports
}
