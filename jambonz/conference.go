package jambonz

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/pacing"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/store"
)

const (
	// commandTimeout is how long a conference has to execute a command.
	commandTimeout = 3 * time.Second
	// joinPollInterval is how often a command checks whether the caller has finished joining.
	joinPollInterval = 20 * time.Millisecond
)

var errAlone = notNow("the call is not in a conference or a bridge")

// awaitedState is a command that waits for its effect on the participant state.
type awaitedState struct {
	holds   func(roster.ParticipantState) bool
	reached chan struct{}
	until   time.Time
}

func (ctl *controller) changed(st roster.ParticipantState) {
	if ctl.seat != nil {
		closeIf(st.Open, ctl.seat.Open)
		closeIf(st.Connected, ctl.seat.Connected)
	}
	ctl.awaited = slices.DeleteFunc(ctl.awaited, func(a awaitedState) bool {
		closeIf(a.holds(st), a.reached)
		return pacing.IsClosed(a.reached) || ctl.call.Now().After(a.until)
	})
	if ctl.state.Records && !ctl.recording && ctl.established() {
		ctl.recording = true
		ctl.member.Do(conference.Command{Verb: conference.Record})
	}
}

// established reports whether the caller is in a conference that has begun, or talks to its other party.
func (ctl *controller) established() bool {
	m := ctl.member
	return m.Joined() && m.State().Open && (m.State().Connected || !m.Policy().TwoParty)
}

func (ctl *controller) left(cause store.ReleaseCause) {
	if ctl.seat != nil {
		ctl.seat.Cause = cause
		close(ctl.seat.Out)
		ctl.seat = nil
	}
	ctl.session.Held(false)
	ctl.note("leave", string(cause))
	ctl.call.Failover.Save()
	ctl.call.Flush()
}

func (l controlledCall) Enter(e interp.Entry) (*interp.Seat, error) {
	seat := interp.NewSeat()
	return seat, l.inTurn(func() error {
		m := l.member
		m.Quit(store.CauseProgram)
		l.call.PassOn(store.Ending{})
		l.call.Switch(verbs{controller: l.controller})
		l.seat, m.Options.Returns, m.Options.Traits, m.Options.Muted = seat, true, e.Traits, e.Muted || l.state.Muted
		m.SetRoom(&e.Room, e.Role)
		m.Join()
		return nil
	})
}

func (l controlledCall) Seat() *interp.Seat {
	found := make(chan *interp.Seat, 1)
	if l.inTurn(func() error { found <- l.seat; return nil }) != nil {
		return nil
	}
	return <-found
}

func (l controlledCall) Leave() { l.ifActive(func() { l.member.Quit(store.CauseProgram) }) }

func (l controlledCall) Join() { l.ifActive(l.member.Join) }

// command sends the conference a command, and waits until the participant state shows its effect. prepare runs on the call's turn
// first, and reports whether the command is needed now.
func (l controlledCall) command(k conference.Command, holds func(roster.ParticipantState) bool, prepare func() (needed bool, err error)) error {
	c := l.call
	a := awaitedState{holds, make(chan struct{}), c.Now().Add(commandTimeout)}
	prepared := false
	for {
		err := l.inTurn(func() error {
			if l.member.Joining() { // its state is not known yet
				return nil
			}
			needed, err := prepare()
			prepared = true
			if needed && err == nil {
				l.member.Do(k)
				l.awaited = append(l.awaited, a)
				closeIf(holds(l.member.State()), a.reached)
			} else {
				close(a.reached)
			}
			return err
		})
		if err != nil {
			return err
		}
		pause := a.until.Sub(c.Now())
		if !prepared {
			pause = min(pause, joinPollInterval)
		}
		timer := c.Node.Clock.NewTimer(pause)
		select {
		case <-a.reached:
		case <-timer.Chan():
		case <-c.Done():
			timer.Stop()
			return interp.ErrEnded
		}
		timer.Stop()
		if pacing.IsClosed(a.reached) {
			return nil
		}
		if prepared || !c.Now().Before(a.until) {
			return notNow("its conference has refused, or is moving")
		}
	}
}

// Mute cannot unmute a caller who has muted itself. It returns once that caller has been asked.
func (l controlledCall) Mute(on bool) error {
	m := l.member
	holds := func(st roster.ParticipantState) bool {
		return st.Muted == on || !on && (st.UnmuteRequested || st.Role == store.RoleListenOnly && !st.MutedByApplication)
	}
	return l.command(conference.Command{Verb: conference.Mute, On: on, Application: true}, holds, func() (bool, error) {
		if !m.Joined() && !m.Policy().CallCommands {
			return false, errAlone
		}
		if !on && m.State().MutedByModerator {
			return false, notNow("it was muted as a participant; unmute that")
		}
		l.state.Muted = on
		l.call.Failover.Save()
		return m.Joined(), nil
	})
}

func (l controlledCall) Record(on bool) error {
	k := conference.Command{Verb: conference.StopRecording}
	if on {
		k.Verb = conference.Record
	}
	return l.command(k, func(st roster.ParticipantState) bool { return st.Recording.On() == on }, func() (bool, error) {
		l.state.Records, l.recording = on, on && l.established()
		l.call.Failover.Save()
		return l.established(), nil
	})
}

func (l controlledCall) Whisper(to store.ParticipantID) error {
	holds := func(st roster.ParticipantState) bool { return st.Whisper.To == to }
	return l.command(conference.Command{Verb: conference.Whisper, To: to}, holds, func() (bool, error) {
		if !l.member.Joined() {
			return false, errAlone
		}
		return true, nil
	})
}

func (l controlledCall) Hold(on bool) error {
	return l.inTurn(func() error {
		switch {
		case l.member.Joined():
			l.member.Hold(on)
			l.call.Failover.Save()
			l.call.Publish()
		case on:
			return errAlone
		default:
			l.member.Options.Held = false
		}
		return nil
	})
}

func (l controlledCall) Tag(tag string) {
	l.ifActive(func() {
		l.state.Member = tag
		l.call.Failover.Save()
		l.call.Publish()
	})
}
