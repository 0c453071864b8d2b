package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// The events of the question to a participant who is alone. The question is not carried into the next conference.
const (
	StayAsked     Kind = "stay-asked"     // Until: when the participant is released, unless it answers
	StayConfirmed Kind = "stay-confirmed" // it has answered
	StayWithdrawn Kind = "stay-withdrawn" // it need not answer, for example because somebody has joined
)

// stayQuestion is the open question, or the zero value.
type stayQuestion struct {
	to    store.ParticipantID
	until time.Time
}

// AnswerBy returns the deadline of a member who is being asked whether to stay, and otherwise zero.
func (r *Roster) AnswerBy(id store.ParticipantID) time.Time {
	if r.question.to != id {
		return time.Time{}
	}
	return r.question.until
}

// Lone returns the only caller, or nil if there are several or it waits for a moderator. Callers in breakout rooms and in the lobby
// count. Audio streams of applications do not, or a note-taker would keep a forgotten call up.
func (r *Roster) Lone() *Member {
	if r.ended || len(r.members)-r.programs != 1 || !r.rules().keyMenu || !r.open || !r.endAt.IsZero() {
		return nil
	}
	for _, m := range r.members {
		if !m.Program && !m.InLobby {
			return m
		}
	}
	return nil
}

// AwaitedStart returns the scheduled start for which a member has come early, or zero.
func (r *Roster) AwaitedStart(m *Member) time.Time {
	punctual := r.settings.Schedule
	punctual.Early = 0
	if _, begun := punctual.Open(m.JoinedAt); begun {
		return time.Time{}
	}
	next, found := punctual.Next(m.JoinedAt)
	if !found || next.Start.Sub(m.JoinedAt) > max(r.settings.Schedule.Early, ModeratorLead)+aheadTime {
		return time.Time{} // it has joined a conference that runs over
	}
	return next.Start
}

// AskToStay asks a member whether to stay, or repeats the question.
func (r *Roster) AskToStay(now time.Time, id store.ParticipantID, until time.Time) []Event {
	s := r.step(now, By{})
	s.emit(Event{Kind: StayAsked, Participant: id, Until: until})
	return s.events
}

// ConfirmStay takes a member's answer, if it is being asked.
func (r *Roster) ConfirmStay(now time.Time, id store.ParticipantID) []Event {
	return r.toggle(now, By{Participant: id}, id, !r.AnswerBy(id).IsZero(), false, StayAsked, StayConfirmed)
}

// WithdrawQuestion closes the open question, if there is one.
func (r *Roster) WithdrawQuestion(now time.Time) []Event {
	return r.toggle(now, By{}, r.question.to, !r.question.until.IsZero(), false, StayAsked, StayWithdrawn)
}
