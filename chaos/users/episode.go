package users

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const (
	pollEvery = 30 * time.Millisecond
	// stepTimeout is well beyond the budgets, so that the report can say how late a step was. A certain step waits longer.
	stepTimeout, certainTimeout = 15 * time.Second, 30 * time.Second
	// mediaTimeout exceeds every gap that a call may survive.
	mediaTimeout = 45 * time.Second
	// mergeTime is how long after a repair a participant may still be in a local conference.
	mergeTime = 5 * time.Second
)

// episode is one in progress. Its methods are for its own goroutine.
type episode struct {
	*Player
	nth   int
	plan  model.Episode
	seen  *history.Episode
	state model.State
	legs  []*leg
	group *crowd.Group // nil until a leg has audio

	calls    context.Context // ends when all hang up
	requests sync.WaitGroup
	clearing sync.WaitGroup // its BYEs and rejections
	refusal  chan error     // of the current step's request
}

func newEpisode(p *Player, nth int, plan model.Episode) *episode {
	return &episode{Player: p, nth: nth, plan: plan, state: model.Begin(p.endpoints),
		seen: &history.Episode{Episode: plan, Slots: map[string]string{}}}
}

func (e *episode) play(ctx context.Context) {
	var stop context.CancelFunc
	e.calls, stop = context.WithCancel(e.open)
	defer e.finish(stop)
	for _, name := range e.plan.Parties() {
		if k := e.phones[name]; !k.Bulk {
			late := k.device.Calls() // for an earlier episode
			e.clear(late...)
			for _, c := range late {
				<-c.Done()
			}
		}
	}
	for _, step := range e.plan.Steps {
		next, err := e.state.Apply(step)
		if err != nil || !e.pause(ctx, step) || !e.prepare(step) || !e.take(step, next) {
			return
		}
		e.state = next
	}
}

// pause lets the time before a step pass, and reports whether all calls have outlasted it.
func (e *episode) pause(ctx context.Context, next model.Step) bool {
	due := time.Now().Add(max(next.After, time.Until(e.began.Add(next.At))))
	for e.seen.Loss = e.lost(e.state); e.seen.Loss == nil; e.seen.Loss = e.lost(e.state) {
		wait, deaf := time.Until(due), e.deaf(e.state)
		switch {
		case wait <= 0 && (!e.plan.Patient || deaf == model.None || e.state.Prompts()):
			return ctx.Err() == nil
		case wait < -mediaTimeout:
			e.seen.Loss = &history.CallLoss{At: time.Now(), Leg: deaf, Silent: true, Reason: "its party gave up"}
			return false
		case wait <= 0:
			wait = pollEvery
		}
		if !sleep(ctx, min(wait, pollEvery)) {
			return false
		}
	}
	return false
}

// prepare reports whether a step can be taken now. If not, the episode ends early, and nothing has failed.
func (e *episode) prepare(step model.Step) bool {
	customer := e.endpoints[step.Actor].Customer
	if step.Verb == model.Parks && e.seen.Slots[customer] == "" {
		select {
		case e.seen.Slots[customer] = <-e.slots[customer]:
		default:
			return false
		}
	}
	return true
}

// take reports whether a step has led to the next state.
func (e *episode) take(step model.Step, next model.State) bool {
	seen, timeout := history.Step{Step: step, From: time.Now(), Waits: e.waits(step)}, stepTimeout
	if e.plan.Certain {
		timeout = certainTimeout
	}
	ctx, cancel := context.WithTimeout(e.calls, timeout+seen.Waits)
	defer cancel()
	e.refusal = make(chan error, 1)
	e.OnStep(step.Verb, e.nodes())
	err := e.act(ctx, step, next)
	if err == nil {
		err = e.await(ctx, next, func() error { return e.differs(next) })
	}
	if err == nil {
		err = e.checkPrefix(step, next)
		seen.Forbidden = err != nil
	}
	if err == nil {
		err = e.complete(ctx, step, next)
	}
	if err == nil && (step.Verb == model.Moves || step.Verb == model.Recalls) && e.Partitioned(seen.From.Add(-mergeTime)) {
		err = errors.New(history.LeftToMerge)
	}
	seen.To = time.Now()
	if err != nil {
		seen.Failure = err.Error()
	}
	e.seen.Steps = append(e.seen.Steps, seen)
	return err == nil
}

// nodes are those of the live legs, and of the other parties.
func (e *episode) nodes() (all []string) {
	for _, l := range e.legs {
		if l.phase() != model.Ended {
			all = append(all, l.seen().Nodes...)
		}
	}
	for _, name := range e.plan.Parties() {
		all = append(all, e.endpoints[name].Node)
	}
	return all
}

// await polls until nothing is missing any more. It gives up at once if the state cannot come about.
func (e *episode) await(ctx context.Context, next model.State, missing func() error) error {
	for {
		e.seen.Loss = e.lost(next)
		if e.seen.Loss != nil {
			return fmt.Errorf("the call of %s has ended: %s", e.legs[e.seen.Loss.Leg].phone.Name, e.seen.Loss.Reason)
		}
		err := missing()
		if _, final := errors.AsType[wrongResult](err); err == nil || final {
			return err
		}
		select {
		case refusal := <-e.refusal:
			return refusal
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, context.Cause(ctx))
		case <-time.After(pollEvery):
		}
	}
}

// wrongResult is a difference from the model that waiting cannot cure.
type wrongResult struct{ error }

// differs compares the phones with a state.
func (e *episode) differs(want model.State) (err error) {
	for i, l := range e.legs {
		is, wanted := l.phase(), want.Legs[i].Phase
		if is == wanted {
			continue
		}
		err = fmt.Errorf("the call of %s is %s, and should be %s", l.phone.Name, is, wanted)
		wasAnswered := i < len(e.state.Legs) && e.state.Legs[i].Phase.Answered()
		switch {
		case is == model.Ended:
			return wrongResult{fmt.Errorf("the call of %s has ended: %s", l.phone.Name, l.seen().End)}
		case is == model.Up && !wanted.Answered() && !wasAnswered:
			return wrongResult{err}
		}
	}
	if status := want.Act.Refused; err == nil && status != 0 {
		_, failure := e.legs[want.Act.Leg].get()
		if refused, is := errors.AsType[*caller.Refused](failure); !is || refused.Status != status {
			return wrongResult{fmt.Errorf("the call should be refused with %d: %w", status, failure)}
		}
	}
	return err
}

// lost follows the legs, and returns the first one that has ended, although it is live both in the current state and in the next.
func (e *episode) lost(next model.State) (first *history.CallLoss) {
	for i, l := range e.legs {
		e.follow(l)
		if i >= len(e.state.Legs) || next.Legs[i].Phase == model.Ended || l.phase() != model.Ended {
			continue
		}
		if seen := l.seen(); first == nil || seen.Ended.Before(first.At) {
			first = &history.CallLoss{At: seen.Ended, Leg: i, Reason: seen.End}
		}
	}
	return first
}

// follow notes a leg's node, and gives it audio once it is answered.
func (e *episode) follow(l *leg) {
	c, _ := l.get()
	if c == nil || l.phone.Bulk || !c.Over().IsZero() {
		return
	}
	l.isAt(system.NodeAt(e.System.Sites(), c.Remote().Addr().String()))
	if l.audio != nil || c.Answered().IsZero() {
		return
	}
	if e.group == nil {
		e.group = e.Crowd.Group(fmt.Sprint("episode ", e.nth))
	}
	var err error
	if l.audio, err = e.group.Add(c); err != nil && c.Over().IsZero() {
		e.Log.Error("a call has no audio", "party", l.phone.Name, "error", err)
	}
}

// deaf returns a leg that lacks a sound, or model.None.
func (e *episode) deaf(s model.State) int {
	for i := range s.Legs {
		if must, _ := s.Hears(i); slices.ContainsFunc(must, func(sound model.Sound) bool { return !e.hears(i, sound) }) {
			return i
		}
	}
	return model.None
}

func (e *episode) hears(leg int, sound model.Sound) bool {
	id := int(sound)
	if sound >= 0 {
		if e.legs[sound].audio == nil {
			return false
		}
		id = e.legs[sound].audio.ID()
	}
	return e.legs[leg].audio != nil && e.legs[leg].audio.Hearing(id)
}

// clear hangs calls up, or rejects those that ring. It does not wait for the responses.
func (e *episode) clear(calls ...*caller.Call) {
	for _, c := range calls {
		e.clearing.Add(1)
		e.working.Go(func() {
			defer e.clearing.Done()
			ctx, cancel := context.WithTimeout(context.WithoutCancel(e.open), requestTimeout)
			defer cancel()
			end := c.HangUp
			if c.Answered().IsZero() {
				end = func(ctx context.Context) error { return c.Reject(ctx, 486) }
			}
			if err := end(ctx); err != nil {
				e.Log.Debug("no response at the end of a call", "call", c.ID(), "error", err)
			}
		})
	}
}

// finish ends what a failed step has left, and makes the parties fit for their next episode.
func (e *episode) finish(stop context.CancelFunc) {
	e.seen.Ended = time.Now()
	stop()
	e.requests.Wait()
	for _, ringing := range []bool{false, true} { // the callers first, or a rejected call would go to the mailbox
		for _, l := range e.legs {
			if c, _ := l.get(); c != nil && c.Answered().IsZero() == ringing && c.Over().IsZero() {
				if ringing {
					sleep(e.open, time.Second)
				}
				e.clear(c)
				<-c.Done()
			}
		}
	}
	for _, l := range e.legs {
		e.seen.Legs = append(e.seen.Legs, l.seen())
	}
	if e.group != nil {
		e.group.Close()
	}
	for customer, slot := range e.seen.Slots {
		e.slots[customer] <- slot
	}
	if e.seen.MayHaveLeftMessage() {
		for _, name := range e.plan.Parties() {
			e.phones[name].mailboxUnknown = true
		}
	}
	e.noteUnknownKeys()
	e.restore()
}
