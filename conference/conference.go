package conference

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// errClosing means that the conference ended between the lookup and the seat's reservation.
var errClosing = errors.New("the conference is closing")

// Conference is a running conference of which this node is the focus: it decides who participates, and who hears whom.
type Conference struct {
	host   *Host
	room   *Spec
	policy Policy
	alone  bool              // this node issued the epoch itself; see Admission
	row    *store.Conference // immutable, and shared with the stays
	view   *view             // the branch's view of it
	chat   chat

	opened  chan struct{} // closed when it is stored, or openErr is set
	openErr error
	over    chan struct{} // closed when it has finished
	closed  chan struct{} // closed when its end is stored

	mu             sync.Mutex
	branch         *Branch // the callers whom this node mixes
	origin         origin  // the branch to reuse, until the first local caller attaches
	roster         *roster.Roster
	seats          map[store.ParticipantID]*Seat // reserved or occupied
	successorSeats map[store.ParticipantID]*Seat // reserved for participants who have a seat
	followers      map[store.Place]*follower
	segment        *recording.Segment // of the running recording, or nil
	seq            int64              // of the last event
	keyed          int64              // of the last PassedKey
	finished       bool
	failed         atomic.Bool // something has panicked in it
	why            string      // the end reason, if known before the last caller has gone
	moved          bool        // it continues another conference
	next           *Spec       // where a bridge's remaining party goes, or nil
	transfer       *transfer   // of a bridge; nil if it has had none
	abandoned      bool        // see Seat.LeaveAtShutdown
	watched        bool        // it has been asked for its active speakers
	homeward       bool        // it is merging into its room's main conference
	inviteesCalled bool        // the room's list has been dialled
	wasOutside     bool        // it has run outside the schedule, so the next occurrence has yet to dial that list
	parting        Parting     // of the party that has ended a bridge
	hangup         atomic.Pointer[hangup]
	displaced      displacement
	last           lastCaller
	lone           loneWatch
	callRecorder   callRecorder
	leaveBy        time.Time // deadline for its callers to follow a move; zero: not moving
}

// newConference returns a conference that is not open yet.
func newConference(h *Host, a Admission) *Conference {
	room, v := a.Room, newView(h.config.Place)
	return &Conference{
		host: h, room: &room, policy: PolicyOf(room), alone: a.Alone, view: v, branch: newBranch(h, &room, a.Language, v),
		row: &store.Conference{
			ID: store.NewConferenceID(), RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID,
			RoomName: room.Name, Kind: a.Kind, Focus: h.config.Place, Incarnation: h.config.Incarnation,
			Epoch: a.Epoch, StartedAt: h.config.Clock.Now().UTC(), TwoParty: PolicyOf(room).TwoParty,
		},
		opened: make(chan struct{}), over: make(chan struct{}), closed: make(chan struct{}),
		seats: map[store.ParticipantID]*Seat{}, successorSeats: map[store.ParticipantID]*Seat{}, followers: map[store.Place]*follower{},
	}
}

// ID returns the conference's id. Row returns its database record.
func (c *Conference) ID() store.ConferenceID { return c.row.ID }
func (c *Conference) Row() store.Conference  { return *c.row }

// SharedRow is Row without a copy, for stays that keep it. It must not be modified.
func (c *Conference) SharedRow() *store.Conference { return c.row }

// Room returns the room as it was when the conference started. The value is shared and must not be modified.
func (c *Conference) Room() *Spec { return c.room }

// Policy returns how the conference treats its calls.
func (c *Conference) Policy() Policy { return c.policy }

// Seats returns the number of seats that are occupied, or reserved for joining callers.
func (c *Conference) Seats() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.seats)
}

// Finished reports whether the conference has ended, and its last caller has gone.
func (c *Conference) Finished() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.finished
}

// open records the conference and starts its mixer.
func (c *Conference) open(ctx context.Context) {
	defer close(c.opened)
	opening := func() error { return c.host.config.Store.OpenConference(ctx, *c.row) }
	err := contain.Do("conference", c.host.config.Logger, opening)
	if !store.Answered(err) && c.room.Forward.Emergency() != nil {
		c.host.config.Logger.Error("recording the bridge of an emergency call failed; the call goes on", "error", err)
	} else if err != nil {
		c.openErr = fmt.Errorf("open conference of room %q: %w", c.room.Name, err)
		c.host.forget(c)
		return
	}
	if err := c.contain(c.start); err != nil {
		c.openErr = fmt.Errorf("start conference of room %q: %w", c.room.Name, err)
		c.writeEnd(c.host.config.Clock.Now().UTC(), string(store.CauseError))
	}
}

// awaitOpen waits for the goroutine that opens the conference.
func (c *Conference) awaitOpen(ctx context.Context) error {
	select {
	case <-c.opened:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the conference to open: %w", ctx.Err())
	}
}

// isOpen reports whether the conference has been stored and started. It does not wait.
func (c *Conference) isOpen() bool {
	select {
	case <-c.opened:
		return c.openErr == nil
	default:
		return false
	}
}

// start makes the roster, and starts the mixer.
func (c *Conference) start() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.branch.open()
	r, events := roster.Start(c.row.StartedAt, c.settings())
	c.roster = r
	c.settle(events)
}

// seat reserves a place for one participant.
func (c *Conference) seat(a Admission) (*Seat, error) {
	if c.openErr != nil {
		return nil, c.openErr
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.finished || c.roster.Ended() {
		return nil, errClosing
	}
	if !c.leaveBy.IsZero() {
		return nil, ErrEpochOver
	}
	if a.State == nil && !a.Traits.Program && c.transfer.awaitsTransferee(c.roster) { // the target would talk to the transferor
		return nil, ErrGone
	}
	if a.Newcomer && a.State == nil && !c.transfer.leavesPlace(c.roster, a.Participant) {
		return nil, ErrGone
	}
	if err := a.checkBans(c.roster); err != nil {
		return nil, err
	}
	if a.State == nil || a.Newcomer { // a rejoining participant already had a seat
		if err := c.roster.Admits(a.Role); err != nil {
			return nil, err
		}
		// Seats that are reserved but not entered yet count too.
		if c.roster.Full(len(c.seats), a.Role) {
			return nil, roster.ErrFull
		}
	}
	c.displaced.add(a, c.host.config.Clock.Now())
	s := newSeat(c, a)
	switch {
	case c.seats[s.id] == nil:
		c.seats[s.id] = s
	case c.successorSeats[s.id] == nil:
		c.successorSeats[s.id] = s
	default:
		return nil, fmt.Errorf("participant %s: %w", s.id, ErrReturning)
	}
	if s.mixer != (store.Place{}) {
		s.follower = c.followedBy(s.mixer)
	}
	return s, nil
}

// mixing returns the current branch.
func (c *Conference) mixing() *Branch {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.branch
}

// attach adds a participant's audio. The first local one brings along all callers that are still in the previous conference. The lock is
// held.
func (c *Conference) attach(s *Seat, port *mixer.Port, name mixer.Sound) {
	o := c.origin
	c.origin = (origin{})
	if s.from != nil {
		o = origin{s.from.branch, s.from.view}
	}
	if o.branch != c.branch && c.branch.isEmpty() && o.acquire() {
		c.adopt(o.branch)
	}
	if s.from != nil && s.from.branch != c.branch {
		s.from.branch.detach(s.from)
	}
	s.branch = c.branch
	c.branch.attach(s.Caller, port, name)
}

// adopt makes a branch with callers from another conference follow this one. The lock is held.
func (c *Conference) adopt(b *Branch) {
	old := c.branch
	b.switchTo(c.view, c.room)
	if c.segment != nil {
		old.recordBy(nil)
		b.recordBy(c.segment)
	}
	c.branch = b
	old.drop()
}

// succeed seats a rejoining participant. Its previous seat, if any, is released without an announcement, because nobody has joined or
// left. The lock is held.
func (c *Conference) succeed(s *Seat) (before *Seat) {
	if c.successorSeats[s.id] != s {
		return nil
	}
	delete(c.successorSeats, s.id)
	before = c.seats[s.id]
	c.seats[s.id] = s
	if before == nil {
		return nil
	}
	c.unfollowed(before.mixer)
	if !before.leave(store.CauseMoved) {
		before.state = seatOut // it was reserved only
	}
	return before
}

// vacate frees a reserved or entered seat, and reports whether there was one. Freeing the last seat finishes the conference.
func (c *Conference) vacate(s *Seat) bool {
	if !c.remove(s) {
		return false
	}
	c.host.unreserve(c.room.AccountID, s.mixer)
	return true
}

func (c *Conference) remove(s *Seat) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch s {
	case c.seats[s.id]:
		delete(c.seats, s.id)
	case c.successorSeats[s.id]:
		delete(c.successorSeats, s.id)
	default:
		return false
	}
	c.unfollowed(s.mixer)
	if !c.finished && c.isDeserted() {
		c.finish("empty")
	}
	return true
}

// isDeserted reports whether the conference is empty and will stay so. A caller who is still joining an ended conference goes to the next
// one, which can start only when this one is finished. The lock is held.
func (c *Conference) isDeserted() bool {
	if c.roster == nil || !c.roster.Ended() { // there is none after a panic
		return len(c.seats)+len(c.successorSeats) == 0 && (c.roster == nil || !c.roster.Transferring())
	}
	for _, s := range c.seats {
		if s.state != seatReserved {
			return false
		}
	}
	return true
}

// finish stops the mixer and writes the end. The lock is held.
func (c *Conference) finish(reason string) {
	c.finished = true
	close(c.over)
	c.transfer.stopRinging()
	reason = cmp.Or(c.why, reason)
	at := c.host.config.Clock.Now().UTC()
	c.branch.drop()
	_ = c.contain(func() { c.stopSegment(store.RecordingMoved) }) // else it has been stopped
	c.writeEnd(at, reason)
}

// writeEnd stores the conference's end, and then notifies the Host.
func (c *Conference) writeEnd(at time.Time, reason string) {
	c.reportEvents([]roster.Event{{Kind: roster.Ended, At: at, Cause: store.ReleaseCause(reason)}})
	c.host.outbox.Put(outbox.Write{
		What:   "end of conference " + string(c.row.ID),
		Urgent: true, // the room is free only afterwards
		Do: func(ctx context.Context) error {
			return c.host.config.Store.CloseConference(ctx, c.row.ID, at, reason)
		},
		Done: func() {
			if c.host.config.Closed != nil {
				c.host.config.Closed(*c.row)
			}
			c.host.forget(c)
			close(c.closed)
		},
	})
}

// record numbers events and queues them for the store.
func (c *Conference) record(events []roster.Event) {
	if len(events) == 0 {
		return
	}
	list := rows(c.row.ID, c.seq+1, events)
	c.seq += int64(len(list))
	c.publish(list)
	if last := events[len(events)-1]; last.Kind == roster.Ended { // writeEnd reports it, however the conference ends
		c.reportEvents(append(events[:len(events)-1:len(events)-1], c.finalLeaveEvents(last)...))
	} else {
		c.reportEvents(events)
	}
	c.host.writeHistory(withoutFingerprints(list, events))
	for _, e := range events {
		if e.Kind == roster.RoleChanged || e.Kind == roster.OwnerChanged {
			c.recordRole(e.Participant)
		}
	}
}

func (c *Conference) reportEvents(events []roster.Event) {
	if tell := c.host.config.OnEvents; tell != nil {
		tell(*c.row, events)
	}
}

// finalLeaveEvents returns leave events for the members present at the end. The history has only the end event.
func (c *Conference) finalLeaveEvents(end roster.Event) (left []roster.Event) {
	for _, m := range c.roster.Members() {
		left = append(left, roster.Event{Kind: roster.Left, At: end.At, Participant: m.ID, Cause: end.Cause})
	}
	return left
}

// recordRole updates the role in the participant's row.
func (c *Conference) recordRole(id store.ParticipantID) {
	m := c.roster.Member(id)
	if m == nil {
		return
	}
	role, owner := m.Role, m.Owner
	c.host.outbox.Put(outbox.Write{
		What: "role of participant " + string(id),
		Do: func(ctx context.Context) error {
			return c.host.config.Store.SetParticipantRole(ctx, id, role, owner)
		},
	})
}

// settle applies events to the history, the audio and the seats. The lock is held; release the returned seats after unlocking.
func (c *Conference) settle(events []roster.Event) (gone []*Seat) {
	c.record(events)
	if !c.roster.Transferring() || !c.leaveBy.IsZero() {
		c.transfer.stopRinging()
	}
	c.branch.follow(c.view, branchUpdate{
		events: events, leaving: !c.leaveBy.IsZero(), homeward: c.homeward, next: c.next, failure: c.transferFailure(),
		transfer: c.ringingTransfer(), parties: c.parties(), partners: c.partners(),
	})
	for _, e := range events {
		c.carryRecording(e)
		c.saveExtension(e)
		switch e.Kind {
		case roster.Left:
			if s := c.seats[e.Participant]; s != nil && s.leave(e.Cause) {
				gone = append(gone, s)
			}
		case roster.Ended:
			c.cancelInvitees(e.Cause)
			c.noteHangup(e.Cause)
			for _, s := range c.seats {
				if s.leave(e.Cause) {
					gone = append(gone, s)
				}
			}
		}
	}
	return gone
}

// decision is an operation on the roster.
type decision = func(r *roster.Roster, now time.Time) ([]roster.Event, error)

// command runs a decision and applies its effects. A panic ends the conference.
func (c *Conference) command(decide decision) (err error) {
	<-c.opened // there is no roster before
	if c.openErr != nil {
		return c.openErr
	}
	var gone []*Seat
	if broken := c.contain(func() { gone, err = c.carryOut(decide) }); broken != nil {
		c.fail()
		return broken
	}
	c.releaseSeats(gone)
	return err
}

func (c *Conference) carryOut(decide decision) (gone []*Seat, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.finished {
		return nil, roster.ErrEnded
	}
	now := c.host.config.Clock.Now().UTC()
	events, err := decide(c.roster, now)
	events = append(events, c.recordAfterWaiting(now, events)...)
	events = append(events, c.callRecorder.follow(c, now, events)...)
	return c.settle(append(events, c.last.endIfDeserted(c, now)...)), err
}

// releaseSeats frees the seats of participants who have left, and wakes their calls.
func (c *Conference) releaseSeats(gone []*Seat) {
	for _, s := range gone {
		if c.vacate(s) {
			s.notifyReleased()
		}
	}
}

// tick triggers a scheduled end, and starts the next segment of a long recording.
func (c *Conference) tick() {
	if !c.isOpen() {
		return
	}
	if c.isLate() {
		c.releaseAll(store.CauseMoved, "")
		return
	}
	_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		events := append(c.expireTransfer(r, now), r.Tick(now)...)
		c.callInvitees(r, now)
		c.redialTarget(r, now)
		if c.segment != nil && c.segment.Long() {
			events = append(events, r.NextSegment(now)...)
		}
		return append(events, c.lone.tick(c, now)...), nil
	})
	c.finishIfVacant()
}

// releaseAll releases all participants and ends the conference. The reason is stored.
func (c *Conference) releaseAll(cause store.ReleaseCause, reason string) {
	<-c.opened
	if c.openErr != nil {
		return
	}
	_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		c.why = cmp.Or(c.why, reason)
		var events []roster.Event
		for _, m := range append([]*roster.Member(nil), r.Members()...) {
			events = append(events, r.Leave(now, m.ID, cause, roster.By{})...)
		}
		return events, nil
	})
	// Seats that were reserved and not entered do not keep it open.
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.finished {
		c.finish(reason)
	}
}
