package conference

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Errors in addition to those of package roster.
var (
	ErrAccountFull = store.ErrAccountFull
	ErrNodeFull    = errors.New("the node is full") // this node mixes no more participants
	ErrNoSuch      = errors.New("no such conference on this node")
	ErrOldNode     = errors.New("this feature needs all nodes upgraded")                 // see membership.View.Supports
	ErrReturning   = errors.New("the rejoining participant already has a reserved seat") // the participant is rejoining twice at once
)

// Engine is the media clock, which ticks mixers.
type Engine interface {
	Add(engine.Ticker)
	Remove(engine.Ticker)
}

// Store is the part of the database that conferences write to.
type Store interface {
	OpenConference(ctx context.Context, c store.Conference) error
	CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error
	AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error
	SetParticipantRole(ctx context.Context, id store.ParticipantID, r store.Role, owner bool) error
	PutRecording(ctx context.Context, r store.Recording) error
	PutSegment(ctx context.Context, s store.RecordingSegment) error
}

// Config configures a Host.
type Config struct {
	Place           store.Place
	Incarnation     int64 // identifies this run of the node
	MaxParticipants int   // on this node; 0: no limit
	Engine          Engine
	Store           Store
	Prompts         *prompt.Library
	Mixing          mixer.Config // for all conferences; Music is set per room
	Recorder        Recorder     // nil: recording is disabled
	// OnEvents receives a conference's events in order, and its end last. It must not block. It may be nil.
	OnEvents func(store.Conference, []roster.Event)
	// Closed is called for each conference whose end has been stored. It may be nil.
	Closed func(store.Conference)
	// Voices are the media links to other nodes with callers of the same conference. Notify sends such a node a roster update (see
	// Host.ApplyUpdate). Both are nil on a node without a cluster.
	Voices *link.Hub
	Notify func(ctx context.Context, node store.Place, n Update) error
	// Video forwards video. It may be nil.
	Video *sfu.Router
	// Relays is set at an edge, which mixes only the callers whose audio it needs itself.
	Relays bool
	// Recognizes is set if this node has a speech recognizer.
	Recognizes bool
	// Timetables reports whether all nodes support roster.Timetable. It must not block. It is nil on a node without a cluster.
	Timetables func() bool
	// GuestRestrictions does the same for bans and restricted screen sharing.
	GuestRestrictions func() bool
	// Extensions may be nil. An extension then ends with its conference.
	Extensions Extensions
	// CaptionsMissed is called when a room that always has captions gets none for lack of a recognizer. It may be nil.
	CaptionsMissed func()
	// CallOut starts a dial-out, and must not block. If it is nil, dial-out is unavailable.
	CallOut func(CallOut)
	// Surroundings is nil on a node without a cluster.
	Surroundings Surroundings
	// Invitees may be nil if no conference calls anybody.
	Invitees Invitees
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// Host is the focus of a node's conferences, and holds its branches of conferences on other nodes. Create one with NewHost, and
// call Run.
type Host struct {
	config     Config
	outbox     *outbox.Outbox
	backlog    backlog
	recordings sync.WaitGroup // segments that are being written
	notifying  tasks          // roster updates to other nodes
	recents    sync.Map       // by store.RecordingID: the *Branch that buffers its last seconds
	open       context.Context
	shut       context.CancelFunc

	mu        sync.Mutex
	rooms     map[roomUse]*Conference
	following map[place]*following
	over      map[roomUse]endedEpoch // the last ones that have ended here
	lost      lostBridges
	seats     int                     // of participants that this node mixes
	accounts  map[store.AccountID]int // seats by account
}

// NewHost returns a Host without conferences.
func NewHost(c Config) *Host {
	h := &Host{
		config: c, outbox: outbox.New(maxUnwritten, c.Logger),
		rooms: map[roomUse]*Conference{}, following: map[place]*following{}, over: map[roomUse]endedEpoch{}, accounts: map[store.AccountID]int{},
	}
	h.outbox.Gather = historyGather
	h.open, h.shut = context.WithCancel(context.Background())
	if c.Prompts != nil {
		c.Prompts.WatchMusic(h.renewMusic)
	}
	return h
}

// renewMusic switches to a customer's music where callers did not wait for it to load, as after a failover.
func (h *Host) renewMusic(customer string) {
	for _, b := range h.branches() {
		b.renewMusic(customer)
	}
}

// housekeeping is the interval at which scheduled ends are checked.
const housekeeping = time.Second

// Run writes conference events to the store and ends conferences that are due, until ctx is done. Then it ends all conferences
// and flushes the pending writes.
func (h *Host) Run(ctx context.Context) error {
	writing, stopWriting := context.WithCancel(context.WithoutCancel(ctx))
	defer stopWriting()
	var g errgroup.Group
	g.Go(func() error { return h.outbox.Run(writing) })
	for range pacing.Ticks(ctx, pacing.Aligned(h.config.Clock), housekeeping) {
		for _, c := range h.Conferences() {
			if c.contain(c.tick) != nil {
				c.fail()
			}
		}
		h.tidy()
		h.expireLostBridges()
	}
	for _, c := range h.Conferences() {
		c.releaseAll(store.CauseShutdown, string(store.CauseShutdown))
	}
	h.awaitRecordings()
	h.shut()
	h.notifying.end()
	stopWriting()
	return g.Wait()
}

// Flush waits until the Store has the history so far, or ctx is done.
func (h *Host) Flush(ctx context.Context) { h.outbox.Flush(ctx) }

// Admission is a request to join a conference.
type Admission struct {
	Room        Spec                `json:"Room"`
	Role        store.Role          `json:"Role"`
	Participant store.ParticipantID `json:"Participant"`
	Caller      string              `json:"Caller"`
	Language    string              `json:"Language"`
	// Identity is that of a bridge's party, for the target of a transfer.
	Identity store.CallerIdentity `json:"Identity,omitzero"`
	Leg      roster.Leg           `json:"Leg,omitzero"`
	// Fingerprint is what a ban recognizes the caller by. It is zero unless the conference is that of a room.
	Fingerprint roster.Fingerprint `json:"Fingerprint,omitzero"`
	// Chosen is the language of the prompts that only this participant hears. If it is empty, the conference's language is used.
	Chosen string               `json:"Chosen,omitempty"`
	Kind   store.ConferenceKind `json:"Kind"`
	Epoch  uint64               `json:"Epoch"`
	// Run is the incarnation of this node that the room was assigned to; 0 if unknown.
	Run uint64 `json:"Run,omitempty"`
	// Alone is set if this node issued the epoch itself (see sites.Assignment).
	Alone bool `json:"Alone,omitempty"`
	// State is the participant's state in the conference that this one replaces; nil for a new participant. If the
	// participant still has a seat here from another call, that seat is released without an announcement when it enters.
	State *roster.ParticipantState `json:"Standing"`
	// Newcomer is set if the participant comes from a local conference after a partition, and has never been in this one. The
	// lock, the lobby and the participant limit then apply. Without State it is a callee who has waited for the repair, and whose
	// place in the bridge another party may have taken.
	Newcomer bool `json:"Newcomer,omitempty"`
	// Ingress is the node that has the call of a bridge's party.
	Ingress store.Place `json:"Ingress,omitzero"`
	// Transfer is the roster.BridgeState.Transfer that such a party had in the previous conference.
	Transfer *Attempt `json:"Transfer,omitempty"`
	// Displaced is how long ago a partition took the participant out of the main conference, or 0.
	Displaced time.Duration `json:"Displaced,omitempty"`
	// Unheard is the main conference's focus, if that partition has only cut the media link to it.
	Unheard store.Place `json:"Unheard,omitzero"`
	// From is the rejoining participant's previous Caller; nil if this node did not mix it.
	From *Caller `json:"-"`
	// Mixer is the node that mixes the participant. The zero value means the focus.
	Mixer store.Place `json:"-"`
	// Keys are the DTMF digits of a rejoining participant that no conference has processed.
	Keys string `json:"Keys,omitempty"`
	// Traits and Muted are the initial state of a new participant.
	Traits roster.Traits `json:"Traits,omitzero"`
	Muted  bool          `json:"Muted,omitempty"`
	// Timetable is that by which a new participant was admitted outside the room's schedule.
	Timetable roster.Timetable `json:"Timetable,omitzero"`
	// CallsPeer is set if the ingress of a bridge's first party calls the second one, so that the focus must not.
	CallsPeer bool `json:"CallsPeer,omitempty"`
	// AccountLimit is the account's limit of conference participants; 0 means no limit. The Host counts those on this node. The
	// store counts all of them when the stay begins (store.Usage).
	AccountLimit int `json:"AccountLimit"`
}

// Admit reserves a seat, and opens the conference if necessary. The seat counts toward all limits at once, but the participant
// is neither heard nor listed before Seat.Enter. It returns the errors of this package, of package roster or of the store.
func (h *Host) Admit(ctx context.Context, a Admission) (*Seat, error) {
	if fault.Planted(fault.WrongRoom) {
		for _, c := range h.Conferences() {
			a.Room, a.Kind, a.Epoch, a.Alone = *c.room, c.row.Kind, c.row.Epoch, c.alone
		}
	}
	if a.State != nil { // a rejoining participant does not wait for prompts
		h.config.Prompts.Want(string(a.Room.CustomerID))
	} else if err := h.config.Prompts.Fetch(ctx, string(a.Room.CustomerID), PromptsOf(&a.Room)...); err != nil {
		h.config.Logger.Warn("loading the customer's prompts failed", "error", err)
	}
	for {
		c, created, err := h.reserve(a)
		if err != nil {
			return nil, err
		}
		if created {
			c.open(ctx) // and takes a seat, however late it is: else nobody would end the conference
		} else if err := c.awaitOpen(ctx); err != nil {
			h.unreserve(c.room.AccountID, a.Mixer)
			return nil, err
		}
		older := c.row.Epoch < a.Epoch
		if older {
			c.releaseAll(store.CauseMoved, string(store.CauseMoved))
		}
		seat, err := c.seat(a)
		if !errors.Is(err, errClosing) {
			if err != nil {
				h.unreserve(c.room.AccountID, a.Mixer)
			}
			return seat, err
		}
		// It has just ended. Its end is written before the next one starts, because a room has at most one open conference in the store.
		h.unreserve(c.room.AccountID, a.Mixer)
		select {
		case <-c.closed:
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the room's previous conference to close: %w", ctx.Err())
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
		return nil, false, ErrEpochOver // it ended with the run that it was assigned to
	}
	if a.Mixer == (store.Place{}) && h.isFullFor(a) {
		return nil, false, ErrNodeFull
	}
	if a.AccountLimit > 0 && h.accounts[a.Room.AccountID] >= a.AccountLimit {
		return nil, false, ErrAccountFull
	}
	if a.State != nil && h.lost.has(a.Room.ID) {
		return nil, false, ErrGone
	}
	of := roomUse{a.Room.ID, a.Kind, a.Alone}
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
		if a.Kind == store.KindMain && !h.lost.has(a.Room.ID) { // the conference releases the assignment
			delete(h.lost, a.Room.ID)
		}
	}
	if a.Mixer == (store.Place{}) {
		h.seats++
	}
	h.accounts[c.room.AccountID]++ // the parties of a bridge may have different accounts
	return c, created, nil
}

// isFullFor reports whether this node's participant limit refuses a caller. The lock is held.
func (h *Host) isFullFor(a Admission) bool {
	return a.From == nil && a.Room.Forward.Emergency() == nil && h.config.MaxParticipants > 0 && h.seats >= h.config.MaxParticipants
}

// unreserve frees a seat of an account, and of this node if it mixes the participant.
func (h *Host) unreserve(account store.AccountID, mixer store.Place) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if mixer == (store.Place{}) {
		h.seats--
	}
	h.accounts[account]--
	if h.accounts[account] == 0 {
		delete(h.accounts, account)
	}
}

// Conferences returns the conferences of which this node is the focus.
func (h *Host) Conferences() []*Conference {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Collect(maps.Values(h.rooms))
}

// branches returns the branches that this node mixes, whichever node is their focus.
func (h *Host) branches() (list []*Branch) {
	h.mu.Lock()
	for _, f := range h.following {
		list = append(list, f.branch)
	}
	h.mu.Unlock()
	for _, c := range h.Conferences() {
		list = append(list, c.mixing())
	}
	return list
}

// Conference returns a conference of which this node is the focus, or ErrNoSuch.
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

// Load counts a node's conferences, and the participants that it mixes.
type Load struct{ Conferences, Seats int }

// Load returns the current load.
func (h *Host) Load() Load {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Load{Conferences: len(h.rooms), Seats: h.seats}
}

// By identifies the sender of a command. See roster.By.
type By = roster.By
