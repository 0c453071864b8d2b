package callflow

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/journey"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// How a program's call goes into conferences, and out of them. The exported methods are those of program.Line.

// meets says whether the call goes on when it is out of its conference.
func (c *call) meets() bool { return c.driver != nil && c.driver.seat != nil }

func (d *driver) Enter(e program.Entry) (*program.Seat, error) {
	seat := program.NewSeat()
	return seat, d.c.inTurn(func() error {
		d.c.quit(store.CauseProgram)
		d.seat, d.traits = seat, e.Traits
		d.c.setOutFor(e.Room, e.Role, e.Muted || d.Muted)
		return nil
	})
}

// setOutFor has a call that is in no conference go into that of a room.
func (c *call) setOutFor(room store.Room, role store.Role, muted bool) {
	c.room, c.role, c.entersMuted = &room, role, muted
	c.join()
}

func (d *driver) Seat() *program.Seat {
	found := make(chan *program.Seat, 1)
	if d.c.inTurn(func() error { found <- d.seat; return nil }) != nil {
		return nil
	}
	return <-found
}

func (d *driver) Leave() {
	_ = d.c.inTurn(func() error { d.c.quit(store.CauseProgram); return nil }) // a call that ends leaves
}

func (d *driver) Join() {
	_ = d.c.inTurn(func() error { d.c.join(); return nil }) // a call that has ended tells who has made it
}

// quit takes the call out of the conference that it is in, or on its way to. The call goes on.
func (c *call) quit(cause store.ReleaseCause) {
	if c.phase == inConference || c.phase == entering {
		c.stepOut(cause)
		c.isOut(cause)
	}
}

// stepOut gives up the seat, if the call has one.
func (c *call) stepOut(cause store.ReleaseCause) {
	if c.phase == inConference {
		c.seat.Leave(cause)
		<-c.release
	}
	c.forgetConference()
}

// forgetConference makes the call one that has been in none.
func (c *call) forgetConference() {
	c.standUp()
	if c.comeHome(); c.stay != nil {
		c.engine.unhold(c, c.stay.Participant.ID)
	}
	c.phase, c.talk, c.where, c.journey = inDialogue, silence, sites.Assignment{}, journey.Journey{Here: c.engine.config.Place}
	c.has, c.unheard, c.homeward, c.stranger = roster.Standing{}, unheardKeys{}, false, false
	if d := c.driver; d != nil {
		d.opened, d.recording = nil, false
	}
}

// isOut tells the program.
func (c *call) isOut(cause store.ReleaseCause) {
	d := c.drive()
	if d.seat != nil {
		d.seat.Cause = cause
		close(d.seat.Out)
	}
	d.seat, d.traits, d.Held = nil, roster.Traits{}, false
	d.session.Held(false)
	d.note("leave", ok, string(cause))
	c.keep()
	c.flush()
}

// widen has one of two go on in the conference that they become.
func (c *call) widen(room store.Room) {
	muted, role := c.has.Muted || c.has.MutedByModerator, store.RoleSpeaker
	if room.Opener == c.row.ID {
		role = store.RoleModerator
	}
	c.stepOut(store.CauseMoved)
	c.setOutFor(room, role, muted)
}

func (d *driver) Open() (room store.Room, in bool, err error) {
	c := d.c
	err = c.inTurn(func() error {
		switch in = c.phase != inDialogue; {
		case d.opened != nil:
			room, in = *d.opened, true
			return nil
		case in && !c.room.Pair:
			room = *c.room
			return nil
		case in && (c.phase != inConference || !c.has.Connected):
			return notNow("the other telephone has not answered yet")
		}
		room = control.RoomOf(c.room.CustomerID, c.room.AccountID, "", c.engine.config.Place.Site)
		room.Name, room.Opener, room.AfterCut = "Conference of "+c.publicName(), c.row.ID, store.AfterCutBridge
		if in {
			if err := c.seat.Transfer(conference.Transfer{Next: &room, Both: true}); err != nil {
				return notNow("its conference is moving; try again")
			}
		}
		d.opened = new(room)
		return nil
	})
	return room, in, err
}

// entered: the call is in a conference, for the first time or again.
func (d *driver) entered() {
	if d.seat != nil {
		reach(d.seat.In, true)
	}
}

func reach(happened chan struct{}, has bool) {
	if has && !isClosed(happened) {
		close(happened)
	}
}

// awaitedStanding is somebody who waits until the conference has done something.
type awaitedStanding struct {
	done    func(roster.Standing) bool
	reached chan struct{}
	until   time.Time
}

// stood takes what the call has in its conference.
func (d *driver) stood(st roster.Standing) {
	if d.seat != nil {
		reach(d.seat.Open, st.Open)
		reach(d.seat.Connected, st.Connected)
	}
	d.awaited = slices.DeleteFunc(d.awaited, func(a awaitedStanding) bool {
		reach(a.reached, a.done(st))
		return isClosed(a.reached) || d.c.now().After(a.until)
	})
	if d.Records && !d.recording && st.Open && (st.Connected || !d.c.room.Pair) && d.c.phase == inConference {
		d.recording = true
		d.c.order(conference.Command{Verb: conference.Record})
	}
}

// order gives the call's conference a command of the caller. It does not wait.
func (c *call) order(k conference.Command) {
	k.Participant = c.stay.Participant.ID
	if leg, elsewhere := c.seat.(*focusLeg); elsewhere && leg.caller == nil {
		leg.ask("a command", func(ctx context.Context, f Foci) error { return f.Command(ctx, leg.node, leg.participant, k) })
		return
	}
	k.By.Participant = k.Participant
	c.mixed.Order(k)
}

// orderTime is how long a conference has to do what it is told.
const orderTime = 3 * time.Second

// order has the conference do something, and waits until it has. first is done in turn before, and says whether there is anything to
// be done in a conference now.
func (d *driver) order(k conference.Command, done func(roster.Standing) bool, first func() (needed bool, err error)) error {
	a := awaitedStanding{done, make(chan struct{}), d.c.now().Add(orderTime)}
	ordered := false
	for {
		err := d.c.inTurn(func() error {
			if d.c.phase == entering { // what it has there is not known yet
				return nil
			}
			needed, err := first()
			if ordered = true; needed && err == nil {
				d.c.order(k)
				d.awaited = append(d.awaited, a)
				reach(a.reached, done(d.c.has))
			} else {
				close(a.reached)
			}
			return err
		})
		if err != nil {
			return err
		}
		pause := a.until.Sub(d.c.now())
		if !ordered {
			pause = min(pause, 20*time.Millisecond)
		}
		timer := d.c.engine.config.Clock.NewTimer(pause)
		select {
		case <-a.reached:
		case <-timer.Chan():
		case <-d.c.leg.Closed():
			timer.Stop()
			return program.ErrEnded
		}
		if timer.Stop(); isClosed(a.reached) {
			return nil
		}
		if ordered || !d.c.now().Before(a.until) {
			return notNow("its conference has refused, or is moving")
		}
	}
}

var errAlone = notNow("it is in no conference, and talks to nobody")

// Mute cannot unmute a caller who has muted itself. It returns once that caller has been asked.
func (d *driver) Mute(on bool) error {
	done := func(st roster.Standing) bool {
		return st.Muted == on || !on && (st.UnmuteRequested || st.Role == store.RoleListenOnly && !st.MutedByApplication)
	}
	return d.order(conference.Command{Verb: conference.Mute, On: on, Application: true}, done, func() (bool, error) {
		if d.c.phase != inConference && d.c.room.Kept() {
			return false, errAlone
		}
		if !on && d.c.has.MutedByModerator {
			return false, notNow("it was muted as a participant; unmute that")
		}
		d.Muted = on
		d.c.keep()
		return d.c.phase == inConference, nil
	})
}

func (d *driver) Record(on bool) error {
	k := conference.Command{Verb: conference.StopRecording}
	if on {
		k.Verb = conference.Record
	}
	return d.order(k, func(st roster.Standing) bool { return st.Recording.On() == on }, func() (bool, error) {
		c := d.c
		now := c.phase == inConference && c.has.Open && (c.has.Connected || !c.room.Pair)
		d.Records, d.recording = on, on && now
		c.keep()
		return now, nil
	})
}

func (d *driver) Aside(to store.ParticipantID) error {
	return d.order(conference.Command{Verb: conference.TalkAside, To: to}, func(st roster.Standing) bool { return st.Aside.To == to }, func() (bool, error) {
		if d.c.phase != inConference {
			return false, errAlone
		}
		return true, nil
	})
}

func (d *driver) Hold(on bool) error {
	c := d.c
	return c.inTurn(func() error {
		if c.phase != inConference {
			if on {
				return errAlone
			}
			d.Held = false
			return nil
		}
		d.Held = on
		c.seat.Hold(c.onHold())
		c.keep()
		c.publish()
		return nil
	})
}

// onHold says whether the telephone holds the call, or a program does.
func (c *call) onHold() bool { return c.leg.OnHold() || c.driver != nil && c.driver.Held }

func (d *driver) Tag(member string) {
	_ = d.c.inTurn(func() error { // a call that has ended needs none
		d.Member = member
		d.c.keep()
		d.c.publish()
		return nil
	})
}
