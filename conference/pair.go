package conference

import (
	"cmp"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// A bridge is a two-party conference without a stored room (Policy.TwoParty). The first party hears ringback, and then the
// outcome of the call to the other.

// ErrGone means that the originator of a bridge hung up before the called party joined.
var ErrGone = errors.New("originator hung up")

// mayOpen reports whether a participant may open the conference. A callee only joins an existing one.
func (a Admission) mayOpen() bool {
	return !PolicyOf(a.Room).TwoParty || a.State != nil || a.Role == store.RoleModerator
}

// callOther calls the second party when the first one has joined, unless that one's own node does. If the first party rejoins after
// a loss, the second has been called already. The lock is held.
func (c *Conference) callOther(s *Seat) {
	if c.policy.Dial == DialPeer && !c.inviteesCalled && c.host.config.CallOut != nil {
		c.inviteesCalled = true
		if s.before == nil && s.role == store.RoleModerator && !s.callsPeer {
			want := PeerCall(*c.room, s.id, s.caller)
			want.Over, want.Failed = c.over, c.GiveUp
			c.host.config.CallOut(want)
		}
	}
}

// PeerCall returns the request to call the party that the room of a bridge names, on behalf of a participant.
func PeerCall(room Spec, by store.ParticipantID, caller string) CallOut {
	want := CallOut{Room: room, By: by, Caller: caller}
	for _, number := range room.Calls {
		want.Number = "+" + number
	}
	return want
}

// GiveUp ends a bridge whose second party has not been connected.
func (c *Conference) GiveUp(callee store.Ending) {
	e := callee.ForCaller()
	if e.Cause == store.CauseDeclined { // callers get 486 for it, as in every release
		e.Cause = store.CauseBusy
	}
	_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		if r.Transferring() { // the second party has become the target
			return c.failTransfer(r, now, callee, ""), nil
		}
		events := r.GiveUp(now, e.Cause)
		if len(events) > 0 {
			c.parting.Q850 = e.Q850
		}
		return events, nil
	})
}

// Parting is how the call of a bridge's party has ended. The other party's call ends in the same way.
type Parting struct {
	Q850 store.Q850 // or 0
	// Outage is how long the party had given no sign of life. Neither party is charged for that time.
	Outage time.Duration
}

// PassOn gives the other party of a bridge the parting of this one. Leave must follow.
func (s *Seat) PassOn(p Parting) {
	c := s.conference
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.policy.TwoParty && s.state == seatIn && !c.roster.Transferring() {
		c.parting = p
	}
}

// Peer returns the node that mixes the other party of a bridge, and how long the media link to it has been down. It returns false if
// the roster has no such party.
func (c *Caller) Peer() (node store.Place, down time.Duration, present bool) {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range c.view.roster.Members() {
		if m.ID != c.id && !m.Program {
			node, present = cmp.Or(m.Node, c.view.focus), true
		}
	}
	for _, l := range b.lines {
		if present && l.Node() == linkName(node) {
			down = l.Down()
		}
	}
	return node, down, present
}

// PeerUp returns how long ago the media link to the other party of a bridge came back, or 0 if there is no link.
func (c *Caller) PeerUp() time.Duration {
	node, _, _ := c.Peer()
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	if l := c.branch.lineTo(node); l != nil {
		return l.Up()
	}
	return 0
}

// SpansNodes reports whether another party of a seat's bridge has its call at another node.
func SpansNodes(s *Seat) bool {
	c := s.conference
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, other := range c.seats {
		if other.ingress != s.ingress {
			return true
		}
	}
	return false
}

// parties returns the parties of a bridge. The lock is held.
func (c *Conference) parties() (both roster.Parties) {
	if !c.policy.TwoParty || c.roster.Len() != len(both) {
		return both
	}
	for i, m := range c.roster.Members() {
		if s := c.seats[m.ID]; s != nil {
			both[i] = roster.PartyOf(m.ID, s.ingress, *s.identity)
			both[i].Leg = s.leg.Get()
		}
	}
	return both
}

// represent changes the identity or the leg of a bridge's party. The lock is held.
func (c *Conference) represent(id store.ParticipantID, as roster.Party) error {
	s := c.seats[id]
	if s == nil {
		return roster.ErrNotIn
	}
	s.leg.Set(as.Leg)
	if as.Person() != roster.PartyOf(as.Participant, as.Node, *s.identity) { // else the seat knows more of the same party
		s.identity = new(as.Identity(c.room.CustomerID))
	}
	c.publish(nil)
	return nil
}

// PassedKey is a DTMF digit that cannot pass from one party of a bridge to the other in the media. It is not a roster event, because events
// are stored and the digit may be part of a PIN.
type PassedKey struct {
	Number int64               `json:"Number"` // sequence number, from 1
	By     store.ParticipantID `json:"By"`
	Digit  byte                `json:"Digit"`
}

// maxPassed bounds the DTMF digits queued for one node. Further ones are dropped.
const maxPassed = 32

// passKey sends a DTMF digit to the other party, at any node, because that may be an IVR. The lock is held.
func (c *Conference) passKey(by store.ParticipantID, digit byte) error {
	if c.policy.FromCall && !talksToOne(c.roster, by) { // the sender's roster was behind
		return nil
	}
	if c.policy.Keys != KeysPassThrough && !c.policy.FromCall {
		return roster.ErrForbidden
	}
	c.keyed++
	k := PassedKey{c.keyed, by, digit}
	c.branch.passKeys(c.view, k)
	for _, f := range c.followers {
		if len(f.keys) < maxPassed {
			f.keys = append(f.keys, k)
			c.notifyFollower(f)
		}
	}
	return nil
}

// passKeys sends each DTMF digit once to this node's phones.
func (b *Branch) passKeys(v *view, keys ...PassedKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range keys {
		if k.Number > v.keyed {
			v.keyed = k.Number
			b.sendKey(k)
		}
	}
}

// sendKey skips the phone that has pressed the key. The lock is held.
func (b *Branch) sendKey(k PassedKey) {
	for _, c := range b.callers {
		if c.id != k.By {
			PressAt(c.port, k.Digit)
		}
	}
}

// PressAt sends a DTMF digit to a port's phone. It ignores characters that are not DTMF digits.
func PressAt(port *mixer.Port, key byte) {
	if pcm, err := dtmf.Generate(dtmf.Digit(key), prompt.Narrowband, keyTime, keyLevel); err == nil {
		pause := make([]int16, len(pcm)*4/5) // or two equal digits would be one
		port.Press(dtmf.Digit(key), prompt.NewRecording(append(pcm, pause...), prompt.Narrowband))
	}
}

// keyTime is the duration of an in-band DTMF digit, and keyLevel the level of each of its two tones, in dBm0.
const keyTime, keyLevel = 100 * time.Millisecond, -10
