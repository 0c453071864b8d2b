package office

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const (
	// dwell is the least time between two steps. It is longer than lamps may take, so that each state is judged.
	dwell = 1500 * time.Millisecond
	// stepTimeout is far beyond any budget, so that the report can say how late a step was.
	stepTimeout = 40 * time.Second
	// moment is how long a tone must be heard.
	moment = 200 * time.Millisecond
	// speech is the least length of a message, with the beep before it.
	speech = 3 * time.Second
	// announcement is about how long the mailbox takes to say the caller and the age of a message.
	announcement = 6 * time.Second
)

// day is a Plan in progress.
type day struct {
	Plan
	office *Office
	desks  map[history.Party]*desk
	lamps  []lamp
	seen   history.Day

	dialling sync.WaitGroup
	giveUp   func()     // cancels the outside call's INVITE
	answered chan error // of the outside call
}

// step is what a history.Action does.
type step struct {
	do    func(*day, context.Context) error
	waits time.Duration
	hears []hearing // from the step's end until the next one
}

// hearing is a party, and the party whose tone it hears.
type hearing struct{ who, whom history.Party }

const music history.Party = ""

func talk(a, b history.Party) []hearing { return []hearing{{a, b}, {b, a}} }

var steps = map[history.Action]step{
	history.Dial:     {do: (*day).dial},
	history.Answer:   {do: (*day).answer, hears: talk(history.Outsider, history.Receptionist)},
	history.Hold:     {do: (*day).hold, hears: []hearing{{history.Outsider, music}}},
	history.Park:     {do: (*day).park, hears: []hearing{{history.Outsider, music}}},
	history.Retrieve: {do: (*day).retrieve, hears: talk(history.Outsider, history.Colleague)},
	history.Transfer: {do: (*day).transfer, waits: RingTime + GreetingTime + speech},
	history.Leave:    {do: (*day).leave},
	history.Listen:   {do: (*day).listen, waits: announcement + time.Second},
	history.Finish:   {do: (*day).finish},
}

// work takes the steps until one fails.
func (d *day) work(ctx context.Context, began time.Time) {
	defer d.hangUp(ctx)
	var last step
	for _, action := range history.Actions {
		since := time.Now()
		if !sleep(ctx, max(dwell, time.Until(began.Add(d.Steps[action])))) {
			return
		}
		d.noteHearing(last.hears, since)
		last = steps[action]
		seen := history.Step{Action: action, From: time.Now(), Waits: last.waits}
		err := d.take(ctx, last)
		if seen.To = time.Now(); err != nil {
			seen.Failure = err.Error()
		}
		d.seen.Steps = append(d.seen.Steps, seen)
		if err != nil {
			d.office.Say("%s: %s failed: %v", d.Name, action, err)
			return
		}
	}
}

func (d *day) take(ctx context.Context, s step) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := s.do(d, ctx); err != nil {
		return err
	}
	for _, h := range s.hears {
		if err := d.desks[h.who].call.AwaitTone(ctx, d.tone(h.whom), moment); err != nil {
			return fmt.Errorf("the %s: %w", h.who, err)
		}
	}
	return nil
}

func (d *day) tone(of history.Party) int {
	if of == music {
		return MusicTone
	}
	return d.desks[of].tone
}

// noteHearing leaves out the last moment, whose audio the phone has not analysed yet.
func (d *day) noteHearing(all []hearing, since time.Time) {
	for _, h := range all {
		seen := history.Hearing{Who: h.who, Whom: h.whom, From: since, To: time.Now().Add(-moment)}
		for _, s := range d.desks[h.who].call.Timeline().Heard {
			if s.Tone == d.tone(h.whom) && s.To.After(since) {
				seen.Heard = append(seen.Heard, history.Span{From: s.From, To: s.To})
			}
		}
		d.seen.Hearing = append(d.seen.Hearing, seen)
	}
}

// invite dials at the phone's node. Like a phone with SRV records, it moves on to the site's next node if that one is down, or
// responds 503 (RFC 3263 section 4.3).
func (d *day) invite(k *desk, dial func(server netip.AddrPort) (*caller.Call, error)) (c *caller.Call, err error) {
	err = fmt.Errorf("all nodes of site %s are down", k.site.Name)
	for range k.site.Nodes {
		if node := k.site.Nodes[k.node]; !d.office.Out(node.Name) {
			c, err = dial(node.SIP)
			if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 503 {
				return c, err
			}
		}
		k.node = (k.node + 1) % len(k.site.Nodes)
	}
	return nil, err
}

func (d *day) call(ctx context.Context, party history.Party, number string) (err error) {
	k := d.desks[party]
	k.call, err = d.invite(k, func(server netip.AddrPort) (*caller.Call, error) {
		k.line.Use(server)
		return k.line.Call(ctx, number)
	})
	return err
}

func (d *day) dial(ctx context.Context) (err error) {
	outsider, receptionist := d.desks[history.Outsider], d.desks[history.Receptionist]
	ringing, refused := context.WithCancelCause(ctx)
	defer refused(nil)
	waiting, giveUp := context.WithCancel(context.WithoutCancel(ctx)) // it outlasts this step
	d.answered, d.giveUp = make(chan error, 1), giveUp
	d.dialling.Go(func() {
		c, err := d.invite(outsider, func(server netip.AddrPort) (*caller.Call, error) {
			return outsider.Call(waiting, caller.Dial{To: server, Number: d.Number, From: "555", Tone: outsider.tone})
		})
		if err == nil {
			outsider.call, d.seen.Answered = c, time.Now()
		}
		refused(err)
		d.answered <- err
	})
	receptionist.call, err = receptionist.line.Ringing(ringing)
	return err
}

func (d *day) answer(ctx context.Context) error {
	if err := d.desks[history.Receptionist].call.Answer(ctx); err != nil {
		return err
	}
	select {
	case err := <-d.answered:
		return err
	case <-ctx.Done():
		return fmt.Errorf("wait until the caller gets the answer: %w", context.Cause(ctx))
	}
}

func (d *day) hold(ctx context.Context) error { return d.desks[history.Receptionist].call.Hold(ctx) }

func (d *day) park(ctx context.Context) error {
	return d.desks[history.Receptionist].call.Transfer(ctx, d.Slot)
}

func (d *day) retrieve(ctx context.Context) error { return d.call(ctx, history.Colleague, d.Slot) }

func (d *day) transfer(ctx context.Context) error {
	owner, outside := d.desks[history.Owner], d.desks[history.Outsider].call
	var rang error
	var ringing sync.WaitGroup
	ringing.Go(func() { owner.call, rang = owner.line.Ringing(ctx) })
	err := d.desks[history.Colleague].call.Transfer(ctx, d.Users[history.Owner].Extension)
	if err == nil {
		err = outside.AwaitTone(ctx, GreetingTone, moment)
	}
	if err == nil {
		err = outside.AwaitNoTone(ctx, GreetingTone, speech)
	}
	ringing.Wait()
	if err = errors.Join(err, rang); err != nil {
		return err
	}
	if _, ended := owner.call.Ended(); !ended {
		return errors.New("the owner's phone still rings")
	}
	return nil
}

func (d *day) leave(ctx context.Context) error { return d.end(ctx, history.Outsider) }

// listen presses 1 to skip the counts, and 9 to save the message.
func (d *day) listen(ctx context.Context) error {
	if err := d.call(ctx, history.Owner, "*97"); err != nil {
		return err
	}
	c, message := d.desks[history.Owner].call, d.tone(history.Outsider)
	if err := c.Press("1"); err != nil {
		return err
	}
	if err := c.AwaitTone(ctx, message, time.Second); err != nil {
		return err
	}
	return errors.Join(c.Press("9"), c.AwaitNoTone(ctx, message, moment))
}

func (d *day) finish(ctx context.Context) error { return d.end(ctx, history.Owner) }

// end hangs up a call that must have lasted until now.
func (d *day) end(ctx context.Context, party history.Party) error {
	c := d.desks[party].call
	if why, ended := c.Ended(); ended {
		return fmt.Errorf("the call of the %s has ended before: %s", party, why)
	}
	return c.HangUp(ctx)
}

// hangUp ends the calls that a failed step has left.
func (d *day) hangUp(ctx context.Context) {
	d.giveUp()
	d.dialling.Wait()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	for _, party := range history.Parties {
		for _, c := range d.desks[party].Calls() {
			if err := c.HangUp(ctx); err != nil {
				d.office.Log.Debug("no answer to the BYE", "call", c.ID(), "error", err)
			}
		}
	}
	if c := d.desks[history.Outsider].call; c != nil {
		d.seen.Ended = c.Over()
	}
}
