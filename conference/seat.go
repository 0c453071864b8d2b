package conference

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

type seatState uint8

const (
	seatReserved seatState = iota
	seatIn
	seatOut
)

// Seat is one participant's place in a conference of which this node is the focus. Its methods are safe for concurrent use.
type Seat struct {
	*Caller // nil: another node mixes the participant

	conference *Conference
	id         store.ParticipantID
	role       store.Role
	caller     string
	language   string                // of the number that it has dialled, or its choice there
	identity   *store.CallerIdentity // immutable; empty unless the policy pairs media
	leg        intern.Value[roster.Leg]
	ingress    store.Place // see Admission
	transfer   *Attempt    // likewise
	mixer      store.Place // the node that mixes it; zero: this one
	follower   *follower   // for that node; nil: this one
	from       *Caller     // in its previous conference at this node, or nil
	before     *roster.ParticipantState
	traits     roster.Traits
	timetable  roster.Timetable // see Admission
	muted      bool             // from the start
	callsPeer  bool             // see Admission
	newcomer   bool             // likewise
	released   chan Release
	onChange   atomic.Pointer[func()] // see Notify; may be nil

	fingerprint roster.Fingerprint

	// Guarded by the conference's lock.
	status  Status
	state   seatState
	cause   store.ReleaseCause
	parting Parting
	leftAt  time.Time
}

// Release describes the end of a participant's time in a conference.
type Release struct {
	Cause   store.ReleaseCause
	Parting // of the other party of a bridge
	At      time.Time
	Prompts []prompt.ID // to play to the caller; nil if the caller hung up
}

var noIdentity store.CallerIdentity

func newSeat(c *Conference, a Admission) *Seat {
	s := &Seat{conference: c, id: a.Participant, role: a.Role, caller: a.Caller, mixer: a.Mixer, from: a.From, before: a.State,
		traits: a.Traits, muted: a.Muted, timetable: a.Timetable, fingerprint: a.Fingerprint,
		identity: &noIdentity, leg: intern.Of(a.Leg), callsPeer: a.CallsPeer, newcomer: a.Newcomer, language: cmp.Or(a.Chosen, a.Language),
		ingress: a.Ingress, transfer: a.Transfer, released: make(chan Release, 1)}
	if c.policy.PairsMedia() {
		s.identity = new(a.Identity)
	}
	if a.Mixer == (store.Place{}) {
		s.Caller = newCaller(a, c.branch, c.view, c.Do)
	}
	return s
}

// Conference returns the seat's conference.
func (s *Seat) Conference() *Conference { return s.conference }

// Enter adds the participant to the roster. port is its audio, or nil if another node mixes it. name is its recorded name, or
// nil. If the conference was locked or ended after Admit, Enter returns the roster's error and leaves the port untouched.
func (s *Seat) Enter(port *mixer.Port, name mixer.Sound) error {
	c := s.conference
	entered := false
	var before *Seat
	err := c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		if s.state != seatReserved {
			return nil, roster.ErrEnded
		}
		events, err := s.enter(r, now)
		if err != nil {
			return nil, err
		}
		before = c.succeed(s)
		s.state, entered = seatIn, true
		events = append(events, r.MixAt(now, s.id, s.mixer)...)
		c.resumeTransfer(r, now, s.transfer)
		events = append(events, r.CompleteTransfer(now)...)
		events = append(events, c.dropWaitingPlace(r, now)...)
		c.callOther(s)
		if s.Caller == nil {
			if before != nil && s.follower != nil { // a return may cause no event, and that node has forgotten the roster
				c.notifyFollower(s.follower)
			}
			c.branch.name(s.id, name)
			return events, nil
		}
		c.attach(s, port, name)
		if s.unheard == "" {
			return events, nil
		}
		c.settle(events)
		return s.pressUnheard(r, now), nil
	})
	if !entered {
		c.vacate(s)
		if err != nil {
			return fmt.Errorf("enter the conference: %w", err)
		}
	}
	if before != nil {
		c.host.unreserve(c.room.AccountID, before.mixer)
		before.notifyReleased()
	}
	return err
}

// pressUnheard applies the participant's pending DTMF digits before it is heard, because they may mute it. The conference's lock is held.
func (s *Seat) pressUnheard(r *roster.Roster, now time.Time) (last []roster.Event) {
	c := s.conference
	for _, digit := range []byte(s.unheard) {
		want := s.press(digit)
		if want == nil {
			continue
		}
		c.settle(last)
		last = nil
		decide, err := c.decisionOn(*want)
		if err == nil {
			last, err = decide(r, now)
		}
		s.Refused(err)
	}
	s.set(func() { s.unready = false })
	return last
}

func (s *Seat) enter(r *roster.Roster, now time.Time) ([]roster.Event, error) {
	if s.before != nil {
		s.conference.moved = true
		st := *s.before
		if s.newcomer {
			st = r.Screen(st)
		}
		events, err := r.Return(now, s.id, s.caller, st)
		return append(events, s.enforceRestoredBans(r, now, events)...), err
	}
	if err := r.CheckBans(s.id, s.role, s.traits, s.fingerprint); err != nil { // it may have been banned since the reservation
		return nil, err
	}
	events, err := r.JoinAs(now, s.id, s.role, s.caller, s.traits)
	if err == nil {
		events = append(events, r.Adopt(now, s.timetable)...)
		events = append(events, s.conference.restoreExtension(r, now)...)
	}
	if err == nil && s.muted {
		muting, _ := r.SetMuted(now, s.id, true, By{Participant: s.id}) // allowed for any member
		events = append(events, muting...)
	}
	if channel := r.ChannelFor(s.language); err == nil && channel != "" {
		listening, _ := r.SetLanguage(now, s.id, channel, false, By{Participant: s.id}) // likewise
		events = append(events, listening...)
	}
	if err == nil && s.conference.host.config.Recorder != nil {
		events = append(events, r.RecordAlways(now, s.conference.newRecording())...)
	}
	if err == nil {
		events = append(events, s.conference.captionAlways(r, now)...)
	}
	return events, err
}

// Expected returns the state that the participant would have had. It is used to join the next conference if this one ends before
// Enter.
func (s *Seat) Expected() roster.ParticipantState {
	if s.before != nil {
		return *s.before
	}
	s.conference.mu.Lock()
	defer s.conference.mu.Unlock()
	if r := s.conference.roster; r != nil {
		st := r.Newcomer(s.role)
		st.Timetable = cmp.Or(st.Timetable, s.timetable)
		st.Traits, st.InLobby = s.traits, st.InLobby && roster.NeedsAdmission(s.role, s.traits)
		return st
	}
	return roster.ParticipantState{Role: s.role}
}

// Notify registers f, which is called whenever StateUpdates or Released has a new value. It runs with the conference and the branch
// locked, so it must not block or call the Seat.
func (s *Seat) Notify(f func()) {
	s.onChange.Store(&f)
	if s.Caller != nil {
		s.Caller.Notify(f)
	}
}

// Cancel frees a seat that was never entered, or that the call has lost track of.
func (s *Seat) Cancel() {
	if s.isIn() {
		s.Leave(store.CauseError)
	}
	s.conference.vacate(s)
}

func (s *Seat) isIn() bool {
	s.conference.mu.Lock()
	defer s.conference.mu.Unlock()
	return s.state == seatIn
}

// Leave removes a participant who has left or whose call was lost. Released still reports the end, without prompts. It is
// idempotent.
func (s *Seat) Leave(cause store.ReleaseCause) {
	_ = s.conference.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		if s.state == seatOut {
			return nil, nil // the participant may have another seat by now
		}
		if cause == store.CauseBlocked {
			return s.conference.parties().LeaveBlocked(r, now, s.id), nil
		}
		if cause == store.CauseHangup {
			s.recallIfTransferFailed(r, now)
		}
		return r.Leave(now, s.id, cause, roster.By{Participant: s.id}), nil
	})
}

// Released delivers the end of the stay, once. By then the port has been removed from the conference.
func (s *Seat) Released() <-chan Release { return s.released }

// leave removes the participant's audio, and reports whether it had joined. The conference's lock is held.
func (s *Seat) leave(cause store.ReleaseCause) bool {
	if s.state != seatIn {
		return false
	}
	s.state, s.cause, s.leftAt = seatOut, cause, s.conference.host.config.Clock.Now() // with its monotonic reading, by which the stay is charged
	s.parting = s.conference.parting
	if s.Caller != nil {
		vacateBranch(s.Caller)
	}
	return true
}

// notifyReleased wakes the call.
func (s *Seat) notifyReleased() {
	s.released <- Release{Cause: s.cause, Parting: s.parting, At: s.leftAt, Prompts: Farewell(s.cause)}
	if f := s.onChange.Load(); f != nil {
		(*f)()
	}
}
