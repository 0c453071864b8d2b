package member

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// Locator finds the focus of a room.
type Locator interface {
	// Locate returns the room's assignment for a new caller. over is an assignment that has turned out to be ended, or zero.
	Locate(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error)
	// Anchor is Locate for the first party of a bridge. It prefers this node.
	Anchor(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error)
	// Follow is Locate for a caller who is in the conference from, or has just lost it.
	Follow(ctx context.Context, room store.Room, from, over sites.Assignment) (sites.Assignment, error)
	// Main is Follow without a local conference. It fails while the main one is unreachable.
	Main(ctx context.Context, room store.Room, over sites.Assignment) (sites.Assignment, error)
	// Current returns this node's knowledge of a room of its site, without an RPC.
	Current(room store.RoomID) (sites.Assignment, bool)
	// MayReturn reports whether an interruption of the main conference may still be a short one.
	MayReturn(room store.Room) bool
	// Around returns another place for this node's callers if the focus is alive but unreachable from here.
	Around(ctx context.Context, room store.Room, where, over sites.Assignment) (sites.Assignment, error)
}

// Foci makes the ingress's RPCs. Most are served by the method of focus.Service with the same name.
type Foci interface {
	// SIP returns the address at which a node takes forwarded calls, if it is known.
	SIP(node store.Place) (addr netip.AddrPort, ok bool)
	Reserve(ctx context.Context, node store.Place, r focus.Reservation) (focus.Reserved, error)
	Cancel(ctx context.Context, node store.Place, p store.ParticipantID) error
	Key(ctx context.Context, node store.Place, p store.ParticipantID, digit byte) error
	Hold(ctx context.Context, node store.Place, p store.ParticipantID, held bool) error
	Command(ctx context.Context, node store.Place, p store.ParticipantID, k conference.Command) error
	Say(ctx context.Context, node store.Place, p store.ParticipantID, prompts []prompt.ID) error
	Transfer(ctx context.Context, node store.Place, p store.ParticipantID, to conference.Transfer) error
	PeerReport(ctx context.Context, node store.Place, r focus.PeerReport) (open bool, err error)
	LoseParty(ctx context.Context, node store.Place, p conference.LostParty) error
	Hangup(ctx context.Context, node store.Place, q conference.HangupQuery) (conference.Hangup, error)
	// Message is served by Service.Message.
	Message(ctx context.Context, node store.Place, m Message) (status int, err error)
	// Media also serves as a liveness probe, and may then name no caller.
	Media(ctx context.Context, node store.Place, callers []store.ParticipantID) (map[store.ParticipantID]mediastats.Report, error)
	// Qualities is served by Service.Qualities.
	Qualities(ctx context.Context, node store.Place, callers []store.ParticipantID) (map[store.ParticipantID]mediastats.Quality, error)
	// Alive reports whether gossip considers a node alive. Ping asks the node itself.
	Alive(node store.Place) bool
	Ping(ctx context.Context, node store.Place) error
	// Cut reports whether this node's probes find another site unreachable. Audio that still arrives from there is one-way.
	Cut(site string) bool
}

// Config is what a Service depends on. The fields from Foci on are nil outside a cluster.
type Config struct {
	Directory directory.Directory
	Host      *conference.Host
	Locator   Locator
	Focus     *focus.Service // of this node
	// CallOut calls the second party of a bridge. It must not block.
	CallOut func(conference.CallOut)
	// MeterVideo runs before each VideoChanged, so that only calls with video need a part that charges it.
	MeterVideo func(*call.Call)
	// Caption does the same before each Changed with captions.
	Caption func(*call.Call)
	// OfferVideo does the same before each Changed in which the other party of a bridge has video.
	OfferVideo func(*call.Call)
	// Bridge gives a call its Bridge, unless it has one.
	Bridge func(*call.Call)

	Foci         Foci
	InviteTokens focus.InviteTokens
	// EncryptsTo reports whether calls to a node use TLS and SRTP.
	EncryptsTo func(store.Place) bool
	// HangupsSupported reports whether all running nodes serve Foci.Hangup.
	HangupsSupported func() bool
	// FocusTimeout returns how long a focus at a site may be silent before it counts as lost. The default is 1.5 s.
	FocusTimeout func(site string) time.Duration
	// Silent reports whether no node of a site answers.
	Silent call.SilentSites
}

// Service is the ingress role of a node. Any goroutine may use it.
type Service struct {
	node     *call.Node
	config   Config
	monitors monitors
	suspects suspects
	relayed  atomic.Uint64 // RTP packets

	mu    sync.Mutex
	stays map[store.ParticipantID]stayEntry
	legs  map[store.ParticipantID]*focusLeg // the newest; a caller in a planned move has two
	// entering has the callees that are joining a bridge at this node. See noteEntering.
	entering map[store.ParticipantID]store.CallID
}

// stayEntry is a caller of this node with a stay, wherever its conference is.
type stayEntry struct {
	member *Member
	term   uint64
	origin *Origin // a pointer, because half of the slots of a map are empty
}

// Origin is the data of a stay that the ingress has and the focus lacks.
type Origin struct {
	Call     store.CallID `json:"Call"`
	Caller   string       `json:"Caller"` // even if it is withheld from other participants
	Called   string       `json:"Called"`
	Ingress  store.Place  `json:"Ingress"`
	JoinedAt time.Time    `json:"JoinedAt"`
}

// New returns the ingress role of a node.
func New(node *call.Node, c Config) *Service {
	s := &Service{node: node, config: c, stays: map[store.ParticipantID]stayEntry{}, legs: map[store.ParticipantID]*focusLeg{}}
	s.entering = map[store.ParticipantID]store.CallID{}
	s.monitors.service, s.monitors.nodes = s, map[store.Place]*monitor{}
	return s
}

// Attach gives a new call its member.
func (s *Service) Attach(c *call.Call) *Member {
	m := &Member{call: c, service: s, room: &noRoom}
	m.route, m.audio, m.outage = newRouter(m), audioPath{member: m}, outage{member: m}
	m.Identity.member = m
	c.Attach(part{m})
	return m
}

var noRoom conference.Spec

func (s *Service) addStay(m *Member) {
	p := m.stay().Participant
	origin := &Origin{Call: p.CallID, Caller: cmp.Or(store.LocalName(m.call.Party.MobileOf), p.Caller), Called: p.Called, Ingress: p.Ingress}
	origin.JoinedAt = p.JoinedAt.UTC().Truncate(time.Microsecond) // as the database stores it
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stays[p.ID] = stayEntry{m, p.IngressTerm, origin}
}

func (s *Service) removeStay(m *Member) {
	stay := m.stay()
	s.mu.Lock()
	defer s.mu.Unlock()
	if stay != nil && s.stays[stay.Participant.ID].member == m {
		delete(s.stays, stay.Participant.ID)
	}
}

// Staying returns how many callers of this node are in conferences, here or at other nodes.
func (s *Service) Staying() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.stays)
}

// Term returns how often the call of a participant has failed over, or 0 if this node does not have it.
func (s *Service) Term(id store.ParticipantID) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stays[id].term
}

// Origins returns the origins of those callers whose calls this node has.
func (s *Service) Origins(callers []store.ParticipantID) map[store.ParticipantID]Origin {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := map[store.ParticipantID]Origin{}
	for _, id := range callers {
		if entry, found := s.stays[id]; found {
			known[id] = *entry.origin
		}
	}
	return known
}

// UpdateState takes the participant state of a caller from its focus. A focus that the caller has left is refused.
func (s *Service) UpdateState(from store.Place, id store.ParticipantID, st roster.ParticipantState) error {
	l, err := s.legTo(from, id)
	if err == nil {
		l.update(st)
	}
	return err
}

// MediaEnded takes the final media report of a caller from its focus.
func (s *Service) MediaEnded(from store.Place, id store.ParticipantID, r mediastats.Report) error {
	l, err := s.legTo(from, id)
	if err == nil {
		l.report.set(r)
	}
	return err
}

// Forwarded counts the callers of this node in conferences at other nodes.
type Forwarded struct {
	Mixed, Relayed int
	Unencrypted    int // of both, by their call to the focus
}

// Forwarded returns the current counts.
func (s *Service) Forwarded() (f Forwarded) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range s.legs {
		if l.relays {
			f.Relayed++
		}
		if !l.encrypted {
			f.Unencrypted++
		}
	}
	f.Mixed = len(s.legs) - f.Relayed
	return f
}

// RelayedPackets returns how many RTP packets were relayed between callers and other nodes.
func (s *Service) RelayedPackets() uint64 { return s.relayed.Load() }

func (s *Service) legTo(node store.Place, id store.ParticipantID) (*focusLeg, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for l := s.legs[id]; l != nil; l = l.older {
		if l.node == node {
			return l, nil
		}
	}
	return nil, fmt.Errorf("participant %s: %w", id, focus.ErrNoSuchCaller)
}

func (s *Service) addLeg(l *focusLeg) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l.older = s.legs[l.participant]
	s.legs[l.participant] = l
}

func (s *Service) removeLeg(l *focusLeg) {
	s.mu.Lock()
	defer s.mu.Unlock()
	newest := s.legs[l.participant]
	switch {
	case newest != l:
		for ; newest != nil; newest = newest.older {
			if newest.older == l {
				newest.older = l.older
			}
		}
	case l.older != nil:
		s.legs[l.participant] = l.older
	default:
		delete(s.legs, l.participant)
	}
}
