package member

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// seat is a caller's place in a conference: a localSeat, a mixedSeat or a relayedSeat.
type seat interface {
	// StateUpdates delivers the latest participant state whenever it changes.
	StateUpdates() <-chan *roster.ParticipantState
	// Released delivers the end of the seat, once.
	Released() <-chan conference.Release

	press(call.DTMF)
	holder
	// Say plays prompts to the caller alone.
	Say(prompts ...prompt.ID)
	command(conference.Command)
	// execute is order that waits for the answer, and neither retries nor announces a refusal. Any goroutine may call it.
	execute(context.Context, conference.Command) error
	Transfer(to conference.Transfer) error

	// tick watches the focus and retries commands; due returns when that is next needed.
	tick()
	due() time.Time

	// PassOn gives the other party of a bridge the parting of the caller. Leave must follow.
	PassOn(conference.Parting)
	// Leave takes the caller out. Released follows.
	Leave(cause store.ReleaseCause)
	// recoverable reports whether the conference may continue at another node after the seat has ended with this cause.
	recoverable(cause store.ReleaseCause) bool
	// giveUp ends the seat at a remote focus that may be unable to do so itself. Released follows.
	giveUp()
	// linger suspends the seat if the caller can go on hearing the others without its focus, and reports whether it can.
	linger() bool
	// vacate leaves the seat for another one. If released is not nil, the caller's port is free when it returns.
	vacate(released <-chan conference.Release)
	// unheard returns how long the focus seems not to have heard the caller, and the digits relayed to it recently.
	unheard() (time.Duration, []timedDTMF)
	// unanswered removes and returns the commands that the focus has not answered.
	unanswered() []conference.Command
	// collect adds the focus's media reports to the stay's quality.
	collect()
	// close frees the resources of a seat that has ended.
	close()
}

// holder tells a conference that the caller is on hold.
type holder interface {
	Hold(held bool)
	HoldByApplication()
}

// localSeat is a seat in a conference of this node, which cannot be lost on its own.
type localSeat struct{ *conference.Seat }

func (s localSeat) press(e call.DTMF)                   { s.Key(e.Digit) }
func (s localSeat) command(k conference.Command)        { s.Submit(k) }
func (localSeat) tick()                                 {}
func (localSeat) due() time.Time                        { return time.Time{} }
func (localSeat) recoverable(store.ReleaseCause) bool   { return false }
func (localSeat) giveUp()                               {}
func (localSeat) linger() bool                          { return false }
func (localSeat) unheard() (time.Duration, []timedDTMF) { return 0, nil }
func (localSeat) unanswered() []conference.Command      { return nil }
func (localSeat) collect()                              {}
func (localSeat) close()                                {}

func (s localSeat) execute(_ context.Context, k conference.Command) error {
	if s.Conference().Leaving() { // callers have already taken their state along
		return conference.ErrNoSuch
	}
	return s.Conference().Do(k)
}

func (s localSeat) vacate(released <-chan conference.Release) {
	s.Leave(store.CauseMoved)
	if released != nil {
		<-released
	}
}
