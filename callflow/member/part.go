package member

import (
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// part is the call.Part of a Member.
type part struct{ *Member }

// Saved is a member's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Found            *SavedRoom              `json:"Found,omitempty"`
	Where            sites.Assignment        `json:"Where"`
	ParticipantState roster.ParticipantState `json:"Standing"`
	Stranger         bool                    `json:"Stranger,omitempty"` // the caller has been in local conferences only
	Calling          bool                    `json:"Calling,omitempty"`  // the node waits for the second party of the caller's bridge
	// OutageAfter is how long after the answer an outage began that has not ended, or 0.
	OutageAfter time.Duration `json:"OutageAfter,omitempty"`
	// PeerSilentAfter is the same for a silence of the other party's endpoint.
	PeerSilentAfter time.Duration `json:"PeerSilentAfter,omitempty"`
	// DisplacedAfter is how long after the answer a partition took the caller out of the main conference, or 0.
	DisplacedAfter time.Duration `json:"DisplacedAfter,omitempty"`
	// Shown is call.Party.Shown, and Redial the bridge's transfer while its target rings.
	Shown  string              `json:"Shown,omitempty"`
	Redial *conference.Attempt `json:"Redial,omitempty"`
	// Withheld is set for a callee who has asked for privacy.
	Withheld bool `json:"Withheld,omitempty"`
	// Use is that of the service behind a hairpin.
	Use roster.Use `json:"Use,omitempty"`
	// CallAccount pays for the call, if that is not the room's account.
	CallAccount store.AccountID `json:"CallAccount,omitempty"`
	// Sheds counts the attempts to move the call off an overloaded node.
	Sheds int `json:"Sheds,omitempty"`

	Fingerprint roster.Fingerprint `json:"Fingerprint,omitzero"`
}

// SavedRoom is the conference and the role of a member.
type SavedRoom struct {
	Room conference.Spec `json:"Room"`
	Role store.Role      `json:"Role"`
}

func (m part) Save() any {
	s := Saved{Where: m.route.where, ParticipantState: m.Member.returning(), Stranger: m.route.localOnly, Calling: m.peer.ringing}
	s.Shown, s.Redial, s.Withheld, s.Use = m.call.Party.Shown, m.transfer, m.Identity.withholds(), m.Identity.use
	s.ParticipantState, s.Fingerprint = s.ParticipantState.ForCheckpoint(), m.Options.Fingerprint
	m.outage.saved = m.outage.lasts() && m.call.Answered()
	if m.outage.saved {
		s.OutageAfter = max(m.outage.since.Sub(m.call.AnsweredAt()), 1)
	}
	if since := m.outage.peerSilent; !since.IsZero() {
		s.PeerSilentAfter = max(since.Sub(m.call.AnsweredAt()), 1)
	}
	if m.room.ID != "" {
		s.Found = &SavedRoom{Room: *m.room, Role: m.role}
		if caller := m.room.Forward.Caller; caller != nil { // a signature alone would take a quarter of the checkpoint
			short := *caller
			short.Emergency = caller.Emergency.WithoutLocation()
			short.Headers, short.IMS, s.Found.Room.Forward.Caller = nil, nil, &short
		}
	}
	if payer := m.call.Payer.Account; m.Policy().SeparateStays && payer != m.room.AccountID {
		s.CallAccount = payer
	}
	if !m.route.displaced.IsZero() {
		s.DisplacedAfter = m.route.displaced.Sub(m.call.AnsweredAt())
	}
	s.Sheds = m.shedding.Attempts()
	m.savedMuted = s.ParticipantState.Muted
	return s
}

// RoomOf returns the room of a checkpoint's call, or the zero value. It does not read compressed checkpoints.
func RoomOf(checkpoint []byte) conference.Spec {
	var saved struct{ Found SavedRoom } // as in Saved
	if json.Unmarshal(checkpoint, &saved) != nil {
		return conference.Spec{}
	}
	return saved.Found.Room
}

// BridgeOf is RoomOf for a call that is one of a bridge's two. For any other it returns "".
func BridgeOf(checkpoint []byte) store.RoomID {
	if room := RoomOf(checkpoint); conference.PolicyOf(room).TwoParty {
		return room.ID
	}
	return ""
}

// Restore gives a call that fails over its member. A caller who was in a conference rejoins it as the same participant.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	if err := cp.Decode(&saved); err != nil {
		return err
	}
	m := s.Attach(c)
	m.Options.Fingerprint = saved.Fingerprint
	if saved.Found != nil {
		c.Payer.Account = saved.CallAccount
		m.SetRoom(&saved.Found.Room, saved.Found.Role)
	}
	m.participantState, m.route.where, m.route.localOnly = new(saved.ParticipantState), saved.Where, saved.Stranger
	c.Party.Shown, m.transfer, m.Identity.withheld, m.Identity.use = saved.Shown, saved.Redial, saved.Withheld, saved.Use
	m.shedding.Start(c.Now(), saved.Sheds)
	if m.HasJoined() && cp.Stay != nil {
		m.route.participant = cp.Stay.Participant.ID
		m.outage.begin(c.Failover.LastAlive())
		if cp.Handover != "" {
			m.route.handoverBegan = c.Failover.LastAlive()
		}
		if saved.OutageAfter > 0 {
			m.outage.begin(c.AnsweredAt().Add(saved.OutageAfter))
		}
		if saved.DisplacedAfter > 0 {
			m.route.displaced = c.AnsweredAt().Add(saved.DisplacedAfter)
		}
		if saved.PeerSilentAfter > 0 {
			m.outage.peerSilent = c.AnsweredAt().Add(saved.PeerSilentAfter)
		}
	}
	// It may have muted itself since the copy. A roster that still has the caller ignores this.
	if cp.Migration.Stale && m.HasJoined() && !m.Policy().TwoParty {
		m.participantState.Muted, m.route.unvouched = true, true // nobody shares the state yet
	}
	if saved.Calling {
		m.peer.call = &peerCall{failure: &store.Ending{Cause: store.CauseNodeFailure}}
	}
	return nil
}

func (m part) Describe(v *callinfo.Call) {
	v.Intercom, v.Received = m.Member.InIntercom(), m.Received()
	if id := m.Participant(); id != "" {
		v.Membership = callinfo.Membership{
			Room: m.room.ID, RoomName: m.room.Name, Pair: m.Policy().TwoParty, Conference: m.conference, Participant: id,
			Muted: m.State().Muted || m.State().MutedByModerator, Held: m.onHold(),
		}
	}
}

func (m part) Ready() func() {
	select {
	case st := <-m.updates: // before a release, so that a caller who moves keeps its state
		return func() { m.changed(st) }
	default:
	}
	select {
	case r := <-m.released:
		return func() { m.seatEnded(r) }
	default:
	}
	if m.peer.call.failed() != nil && m.Joined() {
		return m.giveUp
	}
	if m.Identity.outdated() {
		return m.Identity.announce
	}
	return nil
}

func (m part) Due() time.Time {
	switch m.state {
	case joining:
		return m.route.journey.Due()
	case joined:
		return call.Earliest(call.Earliest(m.seat.due(), m.outage.due()), m.route.leavePreviousAt)
	}
	return time.Time{}
}

func (m part) Handle(e call.Event) (consumed bool) {
	switch e := e.(type) {
	case call.Tick:
		m.tick(e.Now)
	case call.DTMF:
		return m.press(e)
	case call.Held:
		m.held()
	case call.FundsLow:
		if m.Joined() && e.Neutral {
			m.seat.Say(prompt.EndingSoon)
		} else if m.Joined() {
			m.seat.Say(prompt.FundsLow)
		}
	case call.Ending:
		e.Outage = m.outage.evidence()
		if !m.HasJoined() {
			e.MissedAt = m.peer.callee.missedAt
		}
	case call.CanMove:
		return m.Joined() && !m.peer.ringing && !m.Identity.MediaPeer().Leg.Media.Fax // a page would not survive
	case call.Calling:
		return m.peer.ringing
	case call.Completed:
		m.outage.left(m.call.Row.Cause)
	case call.EndedAtLostSite:
		if m.route.hasPeer() && m.Member.homeIsLost() {
			m.Member.rehome(m.call.Node.Place.Site)
		}
		m.outage.left(store.CauseHangup)
	case call.Settling:
		m.outage.noteTerm()
		m.service.removeStay(m.Member)
		if e.Quality != nil {
			*e.Quality = m.stats.addTo(*e.Quality)
		}
	case call.Served:
		m.route.servedUntil(e)
	case call.StayResumed:
		m.service.addStay(m.Member)
	case call.Resumed:
		return m.resume()
	case call.Releasing:
		if e.Cause != store.CauseLeft {
			m.outage.verifyEnd()
		}
		return m.releasing(e.Cause)
	case call.Disconnected:
		if m.outage.lasts() { // it may have ended since the last tick
			m.outage.observe()
		}
		m.outage.verifyEnd()
		m.disconnected(e)
	case call.MediaTimeout:
		if m.seat != nil {
			m.seat.collect()
			m.seat.PassOn(conference.Parting{Outage: e.Silence})
		}
	case call.Vanishing:
		if e.HandedOver {
			m.outage.forwardEnd()
		}
		m.vanish()
	case call.Panicked:
		m.panicked()
	case call.Closing:
		m.cancelPeer()
		m.audio.detach()
	}
	return false
}

func (m part) tick(now time.Time) {
	m.outage.observe()
	m.outage.announce()
	m.peer.expire(now)
	m.route.rehoming.tick(m.Member, now)
	switch m.state {
	case joining:
		m.route.attempt()
	case joined:
		m.seat.tick()
		if !now.Before(m.route.leavePreviousAt) {
			m.route.endOverlap()
		}
	}
	if m.call.Active() {
		m.cover.tick(m.Member, now)
	}
	if m.call.Active() && m.Latest().Muted != m.savedMuted {
		m.call.Failover.Save()
	}
}

func (m part) press(e call.DTMF) (consumed bool) {
	switch {
	case m.Joined():
		m.seat.press(e)
		if m.audio.mixed != nil {
			m.service.config.Focus.PressEarly(m.audio.mixed, e.Digit)
		}
	case !m.Joining():
		return false
	case m.audio.mixed != nil:
		m.audio.mixed.Key(e.Digit)
	default:
		m.unheard.press(e, m.call.Now())
	}
	return true
}

func (m part) held() {
	switch {
	case m.seat != nil:
		m.reportHold(m.seat)
		m.call.Publish()
	case m.audio.mixed != nil:
		m.reportHold(m.audio.mixed)
	}
}

func (m part) resume() (rejoins bool) {
	if rejoins = m.call.Active() && m.HasJoined(); rejoins {
		m.route.begin()
	}
	return rejoins
}

// releasing defers the release of a caller who is in a conference until its seat has ended.
func (m part) releasing(cause store.ReleaseCause) (deferred bool) {
	if m.Options.Returns {
		m.Quit(cause)
	}
	switch m.state {
	case joined:
		m.seat.Leave(cause)
		return true
	case joining:
		if m.HasJoined() { // otherwise the stay is that of the call, and lasts until its end
			m.call.Charge.Settle(m.call.Now(), cause)
		}
		m.state = outside
		m.audio.detach()
	}
	return false
}

func (m part) disconnected(e call.Disconnected) {
	m.cancelPeer()
	if !m.Joined() {
		return
	}
	m.seat.PassOn(conference.Parting{Q850: m.call.Row.Q850, Outage: max(m.call.Failover.Outage(), m.outage.ownSide(), e.Silence)})
	m.seat.Leave(e.Cause)
	r := <-m.released
	if e.At.Before(r.At) {
		r.At = e.At
	}
	m.settle(r)
}

func (m part) vanish() {
	if m.seat != nil {
		m.seat.vacate(m.released)
		m.dropSeat()
	}
	m.audio.detach()
	m.service.removeStay(m.Member)
}

// panicked frees the seat. A stay that has not reached its conference is not charged.
func (m part) panicked() {
	c := m.call
	if m.seat != nil {
		_ = c.Contain(func() { m.seat.Leave(store.CauseError) })
		_ = c.Contain(m.dropSeat)
	}
	if stay := m.stay(); stay != nil && m.room.ID != "" && !m.HasJoined() && !stay.Participant.CalledOut {
		m.route.void(store.CauseError)
	}
}
