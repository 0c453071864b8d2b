package member

import (
	"cmp"
	"context"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/overload"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

type state uint8

const (
	outside state = iota
	joining       // for the first time, or after losing the focus
	joined
)

// Options are set by the application before the caller joins.
type Options struct {
	// Name is the recorded name by which the caller is announced, or nil.
	Name mixer.Sound
	// Resume is the participant state that a caller who is called back had before, or nil.
	Resume *roster.ParticipantState
	// Fingerprint is what a ban recognizes the caller by. If it is zero, it follows from the SIP user or the caller ID.
	Fingerprint roster.Fingerprint
	// Muted makes the caller join muted.
	Muted bool
	// Audible makes an edge mix the caller instead of relaying it; see Member.MakeAudible.
	Audible bool
	// Video is set if the endpoint can have video. In a conference with video it works as Audible, because a relay carries only audio.
	Video bool

	// The following fields are cleared before Left.

	Traits roster.Traits
	// Returns keeps the call and its stay when the caller is out of the conference. Otherwise the call is released.
	Returns bool
	// Held is the application's hold. Change it with Member.Hold while the caller is in a conference.
	Held bool
}

// Member is a call's membership in conferences. Use it on the call's turn only.
type Member struct {
	Options  Options
	Identity Identity

	call    *call.Call
	service *Service
	room    *conference.Spec // shared by the callers of a conference
	role    store.Role
	route   router
	audio   audioPath
	peer    peerWait
	outage  outage
	cover   cover

	seat             seat // nil unless joined
	released         <-chan conference.Release
	updates          <-chan *roster.ParticipantState
	conference       store.ConferenceID
	participantState *roster.ParticipantState // immutable, and usually shared with the conference; see State
	transfer         *conference.Attempt      // of the bridge, while its target rings
	failed           uint32                   // the id of the bridge's last transfer, if that has failed
	savedMuted       bool                     // in the last checkpoint
	state            state
	unheard          unheardDTMF
	stats            remoteStats

	shedding overload.Backoff
}

// Of returns the member of a call.
func Of(c *call.Call) *Member {
	p, _ := call.Find[part](c)
	return p.Member
}

// Room returns the room, which is empty until SetRoom. It must not be modified.
func (m *Member) Room() *conference.Spec { return m.room }

// Role returns the role in which the caller joins.
func (m *Member) Role() store.Role { return m.role }

// Policy returns the policy of the room.
func (m *Member) Policy() conference.Policy { return conference.PolicyOf(*m.room) }

// SetRoom sets the room to join, and makes its account the payer of the call. A call keeps its payer in an ad-hoc conference, whose
// owner pays only for the time in it.
func (m *Member) SetRoom(room *conference.Spec, role store.Role) {
	m.room, m.role = room, role
	m.call.ShowAsGuest(room.CustomerID)
	m.call.ConnectTo(room.Root)
	account := room.AccountID
	if m.Policy().SeparateStays {
		account = cmp.Or(m.call.Payer.Account, account)
	}
	m.call.Payer = call.Payer{
		Customer: room.CustomerID, Account: account, Language: room.Language, Service: room.ID, ServiceName: room.Name, Role: role,
	}
	m.call.LogWith("room", room.ID)
	if m.Policy().PairsMedia() {
		m.service.config.Bridge(m.call)
	}
}

// Join starts joining the room's conference. Joined follows, or a refusal as by Refuse.
func (m *Member) Join() {
	if !m.call.Active() || m.Policy().AnswersOnJoin && !m.call.Answer() {
		return
	}
	// If the conference is lost before it sends the real state, a caller who may have been muted must not be heard.
	m.participantState = &roster.ParticipantState{Role: m.role, Muted: true}
	m.outage = outage{member: m}
	m.route.begin()
}

// Joining reports whether the caller is joining a conference, for the first time or in a move.
func (m *Member) Joining() bool { return m.state == joining && m.call.Active() }

// Arriving is Joining, and for a callee also the time until the bridge's focus has confirmed its join.
func (m *Member) Arriving() bool { return m.Joining() || m.Joined() && m.peer.callee.seated }

// Joined reports whether the caller is in a conference.
func (m *Member) Joined() bool { return m.state == joined && m.call.Active() }

// HasJoined reports whether the caller has been in the room's conference, even if it has lost it since.
func (m *Member) HasJoined() bool { return m.route.where != (sites.Assignment{}) }

// Assignment returns the conference that the caller is in, or was in last.
func (m *Member) Assignment() sites.Assignment { return m.route.where }

// Conference returns the id of that conference.
func (m *Member) Conference() store.ConferenceID { return m.conference }

// Participant returns the caller's id in its conference, or "" if it is in none.
func (m *Member) Participant() store.ParticipantID {
	if stay := m.stay(); m.Joined() && stay != nil {
		return stay.Participant.ID
	}
	return ""
}

// stay returns the stay whose id is the participant's, or nil.
func (m *Member) stay() *billing.Stay { return cmp.Or(m.call.Charge.Conferencing, m.call.Charge.Stay) }

// State returns the participant state of the last Changed.
func (m *Member) State() roster.ParticipantState {
	if m.participantState == nil {
		return roster.ParticipantState{}
	}
	return *m.participantState
}

// TransferFailed reports whether the attempt with this id is the bridge's last, and has failed.
func (m *Member) TransferFailed(attempt uint32) bool { return m.failed == attempt }

// TransferResumes reports whether the attempt with this id continues at another focus.
func (m *Member) TransferResumes(attempt uint32) bool {
	return m.transfer != nil && m.transfer.ID == attempt
}

// Latest is State with the changes that the mixer knows of and the call has yet to handle, such as a mute.
func (m *Member) Latest() roster.ParticipantState {
	if m.audio.mixed == nil {
		return m.State()
	}
	st := m.audio.mixed.Latest(m.State())
	st.Connected = m.State().Connected // the call must see this transition itself
	return st
}

// returning is the state with which the caller would rejoin after a failure.
func (m *Member) returning() roster.ParticipantState {
	st := m.Latest()
	st.PeerLost = st.PeerLost || m.peer.callee.seated
	return st
}

// Waits reports whether a participant in this state waits for the moderator, or in the lobby.
func Waits(st roster.ParticipantState) bool {
	return st.InLobby || !st.Open && st.Role != store.RoleModerator
}

// Do sends the conference a command by and about the caller, who must be joined. It does not wait.
func (m *Member) Do(k conference.Command) {
	k.Participant = m.stay().Participant.ID
	k.By = conference.By{Participant: k.Participant}
	m.seat.command(k)
}

// Prepare returns a function that executes a command of the caller, who must be joined, and waits for the answer. Call it off the
// call's turn. After an error for which conference.Refuses is false, the command may be prepared again for the next focus.
func (m *Member) Prepare(k conference.Command) func(context.Context) error {
	s := m.seat
	k.By = conference.By{Participant: m.Participant()}
	return func(ctx context.Context) error { return s.execute(ctx, k) }
}

// Transfer executes a transfer by the caller, who must be joined.
func (m *Member) Transfer(to conference.Transfer) error {
	m.outage.transferAt = m.call.Now()
	return m.seat.Transfer(to)
}

// Hold sets the application's hold of a caller who is joined.
func (m *Member) Hold(on bool) {
	m.Options.Held = on
	m.reportHold(m.seat)
}

// reportHold gives the phone's own hold precedence, because the other party of a bridge hears music only for that.
func (m *Member) reportHold(to holder) {
	if byPhone := m.call.Leg.OnHold(); byPhone || !m.Options.Held {
		to.Hold(byPhone)
	} else {
		to.HoldByApplication()
	}
}

func (m *Member) onHold() bool { return m.call.Leg.OnHold() || m.Options.Held }

// MakeAudible reports whether this node can play to the caller and listen to it. It cannot while it relays the caller's RTP, so a
// relayed caller takes its seat anew, with a short gap in its audio. That is not done where the reconnection would be announced.
func (m *Member) MakeAudible() bool {
	if !m.Policy().Announce {
		m.StopRelaying()
	}
	return m.seat == nil || m.audio.mixed != nil
}

// StopRelaying makes a relayed caller take its seat anew, so that this node mixes it. It tries once in a call.
func (m *Member) StopRelaying() {
	if m.Joined() && m.audio.mixed == nil && !m.Options.Audible && m.service.config.Host.Linked() {
		m.Options.Audible = true
		m.route.move(store.CauseMoved)
	}
}

// Mixed returns the caller in this node's mixer of its conference. It is nil if the caller is in none, or is relayed.
func (m *Member) Mixed() *conference.Caller { return m.audio.mixed }

// SendDTMF sends a digit to the endpoint of an audible caller.
func (m *Member) SendDTMF(digit byte) { conference.PressAt(m.call.Leg.Port(), digit) }

// Tap connects an audio stream to an audible caller, in place of the previous one. nil disconnects it.
func (m *Member) Tap(w mixer.Wire) { m.call.Leg.Port().SetWire(w) }

// name returns the caller's name in the roster.
func (m *Member) name() string {
	if m.Policy().PassesCallerID {
		return m.call.CallerID(m.call.PublicName(), m.room.CustomerID)
	}
	return m.call.PublicName()
}

// changed handles a new participant state.
func (m *Member) changed(st *roster.ParticipantState) {
	c, had, bridge := m.call, m.State(), st.Bridge.Get()
	m.participantState, m.failed, m.unheard.unconfirmed = st, st.Failure.ID, false
	if lasting := st.Lasting(); lasting != *st {
		m.participantState = new(lasting)
	}
	m.transfer, m.peer.callee.seated = bridge.Transfer, false
	m.Identity.meet(st.Bridge)
	if m.route.unvouched && m.Joined() {
		m.route.unvouched = false
		if st.Muted {
			m.seat.Say(prompt.Muted)
		}
	}
	if st.Homeward {
		m.route.goHome()
	}
	m.outage.observe()
	if m.State() != had {
		m.unheard.heardAt = c.Now()
	}
	if st.Connected && !had.Connected { // the other party has answered
		m.peer.ringing = false
		m.answerAfterCallee(bridge.Peer.Participant)
		if c.Answer() {
			c.Step("connect", call.OK, "")
			c.Flush()
		}
	} else if st.Recording.On() && m.Joined() { // a caller who hears the ringback is not recorded for free
		c.Answer()
	}
	if st.Next != nil && m.Joined() {
		m.transferTo(st.Next)
		return
	}
	if stay := c.Charge.Stay; st.Open && !st.InLobby && stay != nil && stay.Waits() {
		m.startCharging(stay)
	}
	if st.Captions != nil {
		m.service.config.Caption(c)
	}
	if bridge.Peer.Leg.Video != "" {
		m.service.config.OfferVideo(c)
	}
	c.Emit(Changed{*st})
	c.Failover.Save()
	c.Publish()
	m.route.deferredMove = nil
	if st.Leaving {
		m.route.followMove(st.Homeward)
	}
}

// startCharging ends the free wait for the moderator or in the lobby.
func (m *Member) startCharging(stay *billing.Stay) {
	ctx, cancel := m.call.Node.StoreContext(context.Background())
	defer cancel()
	if err := stay.Opens(ctx, m.call.Now()); err != nil {
		m.call.Charge.Exhausted(err)
		return
	}
	m.call.Step("open", call.OK, "free until now: "+stay.Participant.Waited.String())
}

// transferTo takes one of two parties to another two-party call, or to the conference that their call becomes.
func (m *Member) transferTo(next *conference.Spec) {
	m.transfer = nil
	if conference.PolicyOf(*next).TwoParty {
		own := *m.room // the call keeps its account, its trusted hosts and its application
		own.ID, own.Name, own.HomeSite, own.Root = next.ID, next.Name, next.HomeSite, cmp.Or(next.Root, own.Root)
		m.SetRoom(&own, m.role)
		m.route.move(store.CauseMoved)
		return
	}
	room, role := new(*next), store.RoleSpeaker
	if room.Opener == m.call.Row.ID {
		role = store.RoleModerator
	}
	m.Options.Muted = m.State().Muted || m.State().MutedByModerator
	m.audio.promoted = m.audio.mixed != nil && conference.Promote(m.audio.mixed)
	m.stepOut(store.CauseMoved)
	m.SetRoom(room, role)
	m.Join()
}
