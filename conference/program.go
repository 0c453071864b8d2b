package conference

import (
	"fmt"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// A customer application that listens to a conference is a participant: it has a name, and can be muted and ejected. It is announced
// like a recording. It does not keep a conference open.

// CheckStreams returns roster.ErrForbidden if no audio stream may attend such a conference.
func (p Policy) CheckStreams() error {
	if !p.Observable {
		return Forbidden("this is a two-party bridge; listen to one of its calls instead")
	}
	return nil
}

// Attend adds a customer application's audio stream as a participant. before is its state in the conference that this one continues,
// or nil. It returns the errors of Host.Admit and Seat.Enter.
func (c *Conference) Attend(id store.ParticipantID, name string, before *roster.ParticipantState, by mixer.Wire) (*Seat, error) {
	<-c.opened
	if err := c.policy.CheckStreams(); err != nil {
		return nil, err
	}
	a := Admission{
		Room: *c.room, Role: store.RoleSpeaker, Participant: id, Caller: name, Kind: c.row.Kind, Epoch: c.row.Epoch, Alone: c.alone,
		Traits: roster.Traits{Program: true}, State: before,
	}
	if _, _, err := c.host.reserve(a); err != nil {
		return nil, err
	}
	s, err := c.seat(a)
	if err != nil {
		c.host.unreserve(c.room.AccountID, a.Mixer)
		return nil, fmt.Errorf("%w: %w", roster.ErrEnded, err)
	}
	return s, s.Enter(mixer.NewWirePort(by), nil)
}

// Continues reports whether callers have come from an earlier conference of the room, after a move or a failover, and this one stays.
func (c *Conference) Continues() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.moved && !c.finished && c.leaveBy.IsZero()
}

// Participant returns the id of the seat's participant.
func (s *Seat) Participant() store.ParticipantID { return s.id }

// soundProgram announces that the first application has joined, or that the last has left. The lock is held.
func (b *Branch) soundProgram(come bool) {
	r := b.last().roster
	if r.Recording().On() && !r.Recording().Silent || r.Ended() || come && r.Programs() > 1 || !come && r.Programs() > 0 {
		return
	}
	words := prompt.RecordingStopped
	if come {
		words = prompt.RecordingStarted
	}
	b.playToAll(b.announce.say(words)...)
	for id, c := range b.callers {
		c.recordingAnnounced = come && b.mode(id).Hears
	}
}
