package conference

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Refusals besides those of package roster.
var (
	ErrAccountFull = store.ErrAccountFull
	ErrNodeFull    = errors.New("the node is full")
	ErrNoSuch      = errors.New("no such conference on this node")
	ErrOldNode     = errors.New("nobody can talk aside yet")
	ErrReturning   = errors.New("a seat is reserved already for the participant to return to")
)

// Engine ticks mixers.
type Engine interface {
	Add(engine.Ticker)
	Remove(engine.Ticker)
}

// Store is what conferences keep.
type Store interface {
	OpenConference(ctx context.Context, c store.Conference) error
	CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error
	AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error
	SetParticipantRole(ctx context.Context, id store.ParticipantID, r store.Role, owner bool) error
	PutRecording(ctx context.Context, r store.Recording) error
	PutSegment(ctx context.Context, s store.RecordingSegment) error
}

// Config is what a Host needs.
type Config struct {
	Place           store.Place
	Incarnation     int64 // of this run of the node
	MaxParticipants int   // on this node; 0: no limit
	Engine          Engine
	Store           Store
	Prompts         *prompt.Library
	Mixing          mixer.Config // of every conference; its Music is each room's own
	Recorder        Recorder     // nil: nothing is recorded
	// Busy says whether new participants are refused because audio would suffer; nil: never.
	Busy func() bool
	// Happened is told what a conference decides, in order, and last of all its end. It must not wait. nil: nobody is.
	Happened func(store.Conference, []roster.Event)
	// Closed is told of each conference whose end has been recorded; may be nil.
	Closed func(store.Conference)
	// Voices carry what callers say to other nodes that have callers of the same conference, and Tell has such a node know
	// what a conference of this one decides: see Host.Hear. nil: there are no others.
	Voices *link.Hub
	Tell   func(ctx context.Context, node store.Place, n News) error
	// Aside says why nobody may talk aside yet; nil: they may. It is nil itself if there are no other nodes.
	Aside func() error
	// CallOut calls somebody into a conference. It does not wait. nil: nobody can be called.
	CallOut func(CallOut)
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Host holds the conferences of one node. Make one with NewHost; call Run.
type Host struct {
	config     Config
	outbox     *outbox.Outbox
	backlog    backlog
	recordings sync.WaitGroup // segments that are being written
	telling    tasks          // other nodes
	recents    sync.Map       // *Branch by store.RecordingID: which has the last seconds of a recording
	open       context.Context
	shut       context.CancelFunc

	mu        sync.Mutex
	rooms     map[use]*Conference
	following map[place]*following
	over      map[use]uint64          // epochs that have ended here
	seats     int                     // of those whom this node mixes
	accounts  map[store.AccountID]int // seats by account
}

// NewHost makes a host without conferences.
func NewHost(c Config) *Host {
	h := &Host{
		config: c, outbox: outbox.New(maxUnwritten, c.Logger),
		rooms: map[use]*Conference{}, following: map[place]*following{}, over: map[use]uint64{}, accounts: map[store.AccountID]int{},
	}
	h.open, h.shut = context.WithCancel(context.Background())
	return h
}

// housekeeping is how often scheduled ends are looked at.
const housekeeping = time.Second

// Run records what happens and lets scheduled ends come, until ctx is done; then
// it ends all conferences and writes what is left to write.
func (h *Host) Run(ctx context.Context) error {
	writing, stopWriting := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWriting()
	var g errgroup.Group
	g.Go(func() error { return h.outbox.Run(writing) })
	tick := h.config.Clock.NewTicker(housekeeping)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			for _, c := range h.Conferences() {
				c.releaseAll(store.CauseShutdown, string(store.CauseShutdown))
			}
			h.awaitRecordings()
			h.shut()
			h.telling.end()
			stopWriting()
			return g.Wait()
		case <-tick.Chan():
			for _, c := range h.Conferences() {
				if c.contain(c.tick) != nil {
					c.fail()
				}
			}
			h.tidy()
		}
	}
}

// Admission is who wants in, and where.
type Admission struct {
	Room        store.Room
	Role        store.Role
	Participant store.ParticipantID
	Caller      string
	Language    string
	// Chosen is the language of what this participant alone hears; empty: that of the conference.
	Chosen string `json:",omitempty"`
	Kind   store.ConferenceKind
	Epoch  uint64
	// Run is the incarnation of this node's run that the room was given to; 0: not said.
	Run uint64 `json:",omitempty"`
	// Alone: the epoch is this node's own (sites.Assignment).
	Alone bool `json:",omitempty"`
	// Standing is what the participant had in the conference that this one takes the
	// place of; nil: it is new. A participant who returns to a conference in which it still
	// has a seat, by another call, leaves that one when it enters, without a sound.
	Standing *roster.Standing
	// Newcomer: it has never been in this conference, but in a local one while sites had lost each other. So lock and limit hold for it.
	Newcomer bool `json:",omitempty"`
	// From is such a participant as this node mixes it; nil: it does not.
	From *Caller `json:"-"`
	// Mixer is the node that mixes the participant; the zero value: the conference's own.
	Mixer store.Place `json:"-"`
	// Keys are digits that such a participant pressed, and that no conference has heard.
	Keys string `json:",omitempty"`
	// Traits and Muted are what a newcomer has from the start.
	Traits roster.Traits `json:",omitzero"`
	Muted  bool          `json:",omitempty"`
	// AccountLimit is how many the room's account may have in conferences; 0: no limit. The host knows of those
	// here; the store counts all when the stay begins (store.Usage).
	AccountLimit int
}

// Admit reserves a seat, opening the conference if there is none. The seat counts
// toward all limits at once, but nobody hears or sees it before Enter. The errors
// are the refusals of this package and of roster, or the store's.
func (h *Host) Admit(ctx context.Context, a Admission) (*Seat, error) {
	if fault.Planted(fault.WrongRoom) {
		for _, c := range h.Conferences() {
			a.Room, a.Kind, a.Epoch, a.Alone = *c.room, c.row.Kind, c.row.Epoch, c.alone
		}
	}
	if a.Standing != nil { // who comes back from a lost conference does not wait for words
		h.config.Prompts.Want(string(a.Room.CustomerID))
	} else if err := h.config.Prompts.Fetch(ctx, string(a.Room.CustomerID)); err != nil {
		h.config.Logger.Warn("the customer's own prompts cannot be had", "error", err)
	}
	for {
		c, created, err := h.reserve(a)
		if err != nil {
			return nil, err
		}
		if created {
			c.open(ctx) // and takes a seat, however late it is: else nobody would end the conference
		} else if err := c.awaitOpen(ctx); err != nil {
			h.unreserve(a.Room.AccountID, a.Mixer)
			return nil, err
		}
		older := c.row.Epoch < a.Epoch
		if older {
			c.releaseAll(store.CauseMoved, string(store.CauseMoved))
		}
		seat, err := c.seat(a)
		if !errors.Is(err, errClosing) {
			if err != nil {
				h.unreserve(a.Room.AccountID, a.Mixer)
			}
			return seat, err
		}
		// It ended this moment: its end is written before the next one begins,
		// for a room has at most one open conference in the store.
		h.unreserve(a.Room.AccountID, a.Mixer)
		select {
		case <-c.closed:
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the room's last conference to close: %w", ctx.Err())
		}
		if !older {
			return nil, ErrEpochOver
		}
	}
}

// reserve checks and counts node and account limits and finds or makes the
// conference.
func (h *Host) reserve(a Admission) (c *Conference, created bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if a.Run != 0 && a.Run != uint64(h.config.Incarnation) {
		return nil, false, ErrEpochOver // with the run that it was given to
	}
	if a.Mixer == (store.Place{}) && a.From == nil && h.isFull(a) {
		return nil, false, ErrNodeFull
	}
	if a.AccountLimit > 0 && h.accounts[a.Room.AccountID] >= a.AccountLimit {
		return nil, false, ErrAccountFull
	}
	of := use{a.Room.ID, a.Kind, a.Alone}
	c = h.rooms[of]
	if c != nil && c.row.Epoch > a.Epoch || h.isOver(of, a.Epoch) {
		return nil, false, ErrEpochOver
	}
	if c == nil {
		if a.Traits.Program {
			return nil, false, ErrNoSuch
		}
		if !a.mayOpen() {
			return nil, false, ErrGone
		}
		c, created = newConference(h, a), true
		c.origin = h.originOf(a)
		h.rooms[of] = c
	}
	if a.Mixer == (store.Place{}) {
		h.seats++
	}
	h.accounts[a.Room.AccountID]++
	return c, created, nil
}

// isFull says whether this node mixes nobody else. The lock is held.
func (h *Host) isFull(a Admission) bool {
	// Who returns had a place, and has lost its node.
	if busy := h.config.Busy; busy != nil && a.Standing == nil && busy() {
		return true
	}
	return h.config.MaxParticipants > 0 && h.seats >= h.config.MaxParticipants
}

// unreserve gives back a seat of an account, and of this node if that is the one that mixes it.
func (h *Host) unreserve(account store.AccountID, mixer store.Place) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if mixer == (store.Place{}) {
		h.seats--
	}
	if h.accounts[account]--; h.accounts[account] == 0 {
		delete(h.accounts, account)
	}
}

// Conferences are those that this node hosts now.
func (h *Host) Conferences() []*Conference {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := make([]*Conference, 0, len(h.rooms))
	for _, c := range h.rooms {
		list = append(list, c)
	}
	return list
}

// Conference finds one that this node hosts, or ErrNoSuch.
func (h *Host) Conference(id store.ConferenceID) (*Conference, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, c := range h.rooms {
		if c.row.ID == id {
			return c, nil
		}
	}
	return nil, ErrNoSuch
}

// Load is how full the node is.
type Load struct{ Conferences, Seats int }

// Load is a snapshot.
func (h *Host) Load() Load {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Load{Conferences: len(h.rooms), Seats: h.seats}
}

// By is who gives a command to a conference: see roster.By.
type By = roster.By
