package member

import (
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// audioPath tracks the conference that the caller hears.
type audioPath struct {
	member *Member
	// mixed is the caller in this node's mixer of its conference, or of the last one until the next has it. It is nil while
	// the caller hears only prompts, or is relayed.
	mixed *conference.Caller
	// lingering is the seat in that last conference. Its focus may not have answered all commands.
	lingering seat
	promoted  bool      // the caller is leaving a bridge for the conference that it becomes
	video     *sfu.Peer // goes where the audio goes; nil without video
}

// enter moves the caller's audio into a conference of this node.
func (a *audioPath) enter(s *conference.Seat) error {
	endpoint := a.member.call.Leg
	endpoint.Detach()
	s.Notify(endpoint.Wake)
	if err := s.Enter(endpoint.Port(), a.member.Options.Name); err != nil {
		return err
	}
	a.switchTo(s.Caller)
	return nil
}

// switchTo makes next the conference that the caller hears, and gives it the commands that the previous focus has not answered.
func (a *audioPath) switchTo(next *conference.Caller) {
	previous := a.mixed
	a.mixed = next
	if previous != nil && previous != next {
		previous.Detach()
	}
	next.SetVideo(a.video)
	for _, old := range []seat{a.member.seat, a.lingering} {
		if old != nil {
			for _, k := range old.unanswered() {
				next.Submit(k)
			}
		}
	}
	a.leaveLingering()
}

// detach takes the caller's audio out of its conference.
func (a *audioPath) detach() {
	if m := a.member; a.mixed != nil {
		m.participantState = new(m.Latest())
		a.mixed.Detach()
		a.mixed = nil
		m.call.Emit(Detached{})
	}
	a.leaveLingering()
}

// restoreIfDropped is for a caller who lingers. The focus's last update may follow its BYE, and take the caller out of the mixer.
func (a *audioPath) restoreIfDropped() {
	if (a.lingering != nil || !a.member.HasJoined()) && a.mixed != nil && !a.mixed.Attached() {
		a.restore()
	}
}

// restore makes the caller hear this node's prompts and nothing else.
func (a *audioPath) restore() {
	a.detach()
	a.member.call.Leg.Attach()
}

// leave is restore, except that the parties of a promoted bridge still hear each other.
func (a *audioPath) leave() {
	if !a.promoted {
		a.restore()
	}
	a.promoted = false
}

func (a *audioPath) leaveLingering() {
	if s := a.lingering; s != nil {
		s.vacate(nil)
		s.collect()
		s.close()
		a.lingering = nil
	}
}
