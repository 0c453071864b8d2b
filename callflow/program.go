package callflow

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// A call that a program steers, or that has had a command. Its account pays for it from the answer to the end, as for a call that is
// forwarded or made, whatever conferences it is in meanwhile. In between it is in the phase of the dialogue.

// Applications are the programs of customers.
type Applications interface {
	Application(ctx context.Context, s store.Scope, idOrName string) (store.Program, error)
	PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error)
}

// Steering is what a call has of programs. Nodes tell it to one another: with a call that is to be made, or is taken over.
type Steering struct {
	Known       store.CallID        `json:",omitempty"` // see control.Call
	Parent      store.CallID        `json:",omitempty"`
	Application store.ApplicationID `json:",omitempty"`
	Program     *program.State      `json:",omitempty"` // nil: no verbs are performed
	Keys        []control.Key       `json:",omitempty"` // of the last commands
	Meets       bool                `json:",omitempty"` // the verbs go on when it leaves its conference
	Muted       bool                `json:",omitempty"`
	Held        bool                `json:",omitempty"`
	Records     bool                `json:",omitempty"`
	Member      string              `json:",omitempty"`
	Absent      *control.Place      `json:",omitempty"` // is kept for the caller when the call has ended
}

// driver is that, and what belongs to it at this node. It is a program.Line. Its fields are owned by the call's goroutine.
type driver struct {
	Steering
	c         *call
	session   *program.Session
	app       store.Program
	started   bool // the session has been given Program
	status    int  // that the call is refused with; 0: one that fits
	notes     int
	mistakes  atomic.Int64          // counted by any goroutine
	plays     map[int]chan struct{} // by tag: closed when the sound is over
	lastTag   int
	earlyKeys earlyKeys

	seat      *program.Seat
	traits    roster.Traits
	opened    *store.Room // that its pair is about to become
	recording bool        // has been asked for in this conference
	awaited   []awaitedStanding
	place     *control.Place
}

const (
	// unansweredTime is how long a program may leave a call unanswered. Nobody pays for that time.
	unansweredTime = 2 * time.Minute
	// keptKeys of commands are known to the next node.
	keptKeys = 8
	// maxNotes steps of its program are in a call's trace, and maxMistakes of its errors are there and in the events.
	maxNotes, maxMistakes = 300, 50
)

// drive gives the call's driver, and makes one if it has none.
func (c *call) drive() *driver {
	if c.driver == nil {
		c.driver = &driver{c: c, plays: map[int]chan struct{}{}, lastTag: tagProgram}
		c.driver.session = program.New(c.engine.programs, c.driver)
	}
	return c.driver
}

// steerBy has a new call begin with what programs have wanted of it; nil: nothing.
func (c *call) steerBy(s *Steering) {
	if s != nil {
		c.drive().Steering = *s
	}
}

// lobbyOf stands for the room of a program's call while that is in none.
func (e *Engine) lobbyOf(customer store.CustomerID, account store.AccountID, name string) *store.Room {
	lobby := control.RoomOf(customer, account, "", e.config.Place.Site)
	lobby.Name = name
	return &lobby
}

// findProgram has a call that has come in steered by the application of its number.
func (c *call) findProgram(ctx context.Context) error {
	if err := c.engine.Steers(); err != nil {
		return err
	}
	app, err := c.engine.config.Applications.Application(ctx, store.Scope{}, string(c.number.ApplicationID))
	if err != nil {
		return err
	}
	c.steerBy(&Steering{Application: app.ID, Program: &program.State{}})
	c.driver.app, c.room, c.role, c.row.CustomerID = app, c.engine.lobbyOf(app.CustomerID, app.AccountID, app.Name), store.RoleSpeaker, app.CustomerID
	c.number.EarlyMedia = true
	return nil
}

// phonesNumber stands for the number that a SIP user has dialled, if its account has an application for that.
func (e *Engine) phonesNumber(ctx context.Context, user, dialled string) (store.AccessNumber, bool) {
	who, customer := e.userNamed(ctx, user)
	if customer == "" {
		return store.AccessNumber{}, false
	}
	app, err := e.config.Applications.PhonesApplication(ctx, who.AccountID)
	return store.AccessNumber{Number: dialled, Application: store.ApplicationProgram, ApplicationID: app.ID, CustomerID: customer}, err == nil
}

// isProgrammed says whether verbs are what the call begins with.
func (c *call) isProgrammed() bool {
	return c.driver != nil && (c.driver.Program != nil || c.driver.started)
}

// startProgram has the verbs performed, unless they are. resumed: another node has done so until now.
func (c *call) startProgram(resumed bool) {
	d := c.driver
	if d.started {
		return
	}
	ctx, cancel := c.within()
	defer cancel()
	if c.stay == nil {
		if err := c.payAsForwarded(ctx, unansweredTime); err != nil {
			c.notJoined("authorize", err)
			return
		}
	}
	if d.Application != "" && d.app.ID == "" && d.Program.Parent == "" {
		var err error
		if d.app, err = c.engine.config.Applications.Application(ctx, store.Scope{}, string(d.Application)); err != nil && !errors.Is(err, store.ErrNotFound) {
			c.log().Error("the call's application could not be read", "error", err)
			c.leave(store.CauseError, prompt.ServiceError)
			return
		}
	}
	if c.fetchPrompts(c.room.CustomerID); d.Program.Parent == "" {
		c.tellJoined()
	}
	if resumed {
		d.stand(d.Program.Place)
	}
	if d.Meets && c.hasBeenIn() {
		d.seat = program.NewSeat()
	}
	c.talk, d.started = silence, true
	d.session.Start(d.app, *d.Program, resumed)
	c.keep()
}

// resumeSteering goes on with what programs and commands were doing at the node before.
func (c *call) resumeSteering() {
	d := c.driver
	if d == nil {
		return
	}
	c.engine.recollect(d.Keys, cmp.Or(d.Known, c.row.ID))
	if d.session.Held(d.Held); d.Program != nil {
		c.startProgram(true)
	}
}

// kept is what the next node needs.
func (d *driver) kept() *Steering {
	s := d.Steering
	s.Meets = d.seat != nil
	if state, steers := d.session.State(); steers {
		s.Program = &state
	} else if d.started {
		s.Program = nil
	}
	return &s
}

func (d *driver) remember(key control.Key) {
	if d.c.phase < leaving {
		d.Keys = append(d.Keys[max(0, len(d.Keys)-keptKeys+1):], key)
		d.c.keep()
	}
}

func (d *driver) note(step, outcome, detail string) {
	switch d.notes++; {
	case d.notes < maxNotes:
		d.c.step(step, outcome, readable(detail))
	case d.notes == maxNotes:
		d.c.step("program", ok, "further steps are not kept")
	}
}

// tickProgram ends a call that is left unanswered.
func (c *call) tickProgram(now time.Time) {
	if c.driver != nil && !c.isAnswered() && now.Sub(c.row.StartedAt) > unansweredTime {
		c.leave(store.CauseNoAnswer)
	}
}

// leaveQueue is before the call's end is published.
func (d *driver) leaveQueue() {
	if d.c.gone {
		d.stand(nil)
		return
	}
	d.move(nil, "abandoned")
	if d.Absent != nil {
		d.c.engine.keepAbsentee(absenteeOf(d.c, *d.Absent))
	}
}

// end stops the session, after the call's end is published.
func (d *driver) end() {
	wait := d.session.End(d.c.gone)
	d.c.engine.inform(func(context.Context) { wait() })
}
