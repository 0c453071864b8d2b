package users

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/traffic"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const (
	// speech is the least length of a message, with the beep before it.
	speech = 3 * time.Second
	// announcement is about how long the mailbox takes to say the caller and the age of a message.
	announcement = 7 * time.Second
	// keying is how long an access code takes.
	keying = 2 * time.Second
	// confirmation is about the length of the prompt after a key's code.
	confirmation = 2 * time.Second
	// breakoutPrompt is the length of the new room's announcement.
	breakoutPrompt = 4 * time.Second
)

// waits is the time that a step is meant to take.
func (e *episode) waits(step model.Step) time.Duration {
	switch step.Verb {
	case model.LetsRing:
		return traffic.RingTime(e.endpoints[step.Actor].Customer) + greetingTime + speech
	case model.Listens:
		return announcement
	case model.Joins:
		return keying
	case model.TogglesDND, model.TogglesNight:
		return confirmation
	case model.Moves, model.Recalls:
		return breakoutPrompt
	}
	return 0
}

// act performs the actor's step. Requests that wait for other parties continue in the background.
func (e *episode) act(ctx context.Context, step model.Step, next model.State) error {
	if step.Verb.OfOperator() {
		return e.operate(ctx, step, next)
	}
	act := next.Act
	for i := len(e.legs); i < len(next.Legs); i++ {
		e.legs = append(e.legs, e.begin(e.phones[next.Legs[i].Party], i == act.Leg, step, act))
	}
	own := e.legs[act.Leg]
	c, _ := own.get()
	switch step.Verb {
	case model.Answers:
		e.request(c.Answer)
	case model.Declines:
		e.request(func(ctx context.Context) error { return c.Reject(ctx, 486) })
	case model.Cancels:
		own.cancel()
	case model.Holds:
		e.request(despiteGlare(c.Hold))
	case model.Resumes:
		e.request(despiteGlare(c.Resume))
	case model.Transfers, model.Parks:
		number := e.destination(step, act)
		e.request(func(ctx context.Context) error { return c.Transfer(ctx, number) })
	case model.Connects:
		other, _ := e.legs[act.Other].get()
		e.request(func(ctx context.Context) error { return c.TransferTo(ctx, other) })
	case model.Presses, model.Accepts:
		return e.press(act.Leg, "1")
	case model.TogglesDND, model.TogglesNight:
		return e.awaitConfirmation(ctx, own, next)
	case model.HangsUp:
		e.clear(c)
		<-c.Done()
	}
	return nil
}

// request fails the current step with its error. After that step its result is the model's business.
func (e *episode) request(send func(context.Context) error) {
	refusal := e.refusal
	e.requests.Go(func() {
		if err := send(e.calls); err != nil {
			refusal <- err
		}
	})
}

// begin has a phone dial for a step, or wait for its call.
func (e *episode) begin(k *phone, dials bool, step model.Step, act model.Act) *leg {
	ctx, cancel := context.WithCancel(e.calls)
	l := &leg{phone: k, dialled: dials, cancel: cancel}
	if !dials {
		e.requests.Go(func() { l.set(k.line.Ringing(ctx)) })
		return l
	}
	a := k.line.Account()
	l.number = a.User
	if k.Bulk {
		l.number = fmt.Sprintf("4930%07d", e.nth)
	}
	d := caller.Dial{Number: e.prefix(step) + e.destination(step, act), From: l.number, User: a.User, Password: a.Password, Apart: true}
	e.requests.Go(func() { l.set(k.dial(ctx, d, l.isAt)) })
	return l
}

// destination is the number that a step's actor dials, or transfers to.
func (e *episode) destination(step model.Step, act model.Act) string {
	actor, target := e.endpoints[step.Actor], e.endpoints[step.Target]
	switch step.Verb {
	case model.Calls:
		return step.Target
	case model.Parks, model.Retrieves:
		return e.seen.Slots[actor.Customer]
	case model.PicksUp:
		return "**" + e.extension(target.Name)
	case model.Listens:
		return "*97"
	case model.TogglesDND:
		if act.TurnsOff {
			return "*79"
		}
		return "*78"
	case model.TogglesNight:
		return "*28" + e.officeExtension(actor.Name)
	case model.CallsOffice:
		return e.number(officeFromOutside, target.Name)
	case model.CallsBack:
		emergency, _ := e.legs[act.Other].get()
		return strings.TrimPrefix(emergency.Peer(), "+")
	case model.Queues:
		return e.number(queueFromOutside, target.Name)
	case model.CallsMenu:
		return e.number(menuFromOutside, target.Name)
	case model.Joins:
		if actor.IsUser() {
			return "+" + e.number(roomFromPhones, target.Name)
		}
		return e.accessNumber()
	}
	switch {
	case target.Emergency:
		return e.emergencyNumber(target.Name)
	case !target.IsUser():
		return "+" + e.outsideNumber(target.Name)
	case !actor.IsUser():
		return e.number(userFromOutside, target.Name)
	case actor.Customer == target.Customer:
		return e.extension(target.Name)
	}
	return "+" + e.number(userFromPhones, target.Name)
}

func (e *episode) press(leg int, keys string) error {
	l := e.legs[leg]
	e.follow(l)
	if l.audio == nil {
		return fmt.Errorf("the call of %s has no audio for keys", l.phone.Name)
	}
	l.audio.Press(keys)
	return nil
}

// complete does the part of a step that follows the signalling.
func (e *episode) complete(ctx context.Context, step model.Step, next model.State) error {
	own := next.Act.Leg
	hear := func(leg int, sound model.Sound, wanted bool, problem string) error {
		return e.await(ctx, next, func() error { return unless(e.hears(leg, sound) == wanted, problem) })
	}
	pass := func(d time.Duration) error {
		until := time.Now().Add(d)
		return e.await(ctx, next, func() error { return unless(time.Now().After(until), "the step is not over") })
	}
	switch step.Verb {
	case model.Answers: // the node may not have got the answer
		c, _ := e.legs[own].get()
		return e.await(ctx, next, func() error { return unless(!c.Acknowledged().IsZero(), "the answer is not acknowledged") })
	case model.LetsRing:
		leaver := next.InMailbox(step.Actor)
		return inOrder(func() error { return hear(leaver, model.Greeting, true, "no greeting is heard") },
			func() error { return hear(leaver, model.Greeting, false, "the greeting does not end") },
			func() error { return pass(speech) })
	case model.Listens: // 1 skips the counts, and 7 deletes the message
		message := model.Sound(next.Act.Other)
		return inOrder(func() error { return e.press(own, "1") },
			func() error { return hear(own, message, true, "the message is not heard") },
			func() error { return pass(time.Second) },
			func() error { return e.press(own, "7") },
			func() error { return hear(own, message, false, "the message does not end") },
			func() error { return pass(500 * time.Millisecond) })
	case model.Joins:
		if !e.endpoints[step.Actor].IsUser() {
			if err := e.press(own, e.roomCode(step.Target)+"#"); err != nil {
				return err
			}
		}
		if others, _ := next.Hears(own); len(others) > 0 {
			return hear(own, others[0], true, "the room is not heard")
		}
		return pass(keying)
	case model.Moves, model.Recalls:
		return pass(breakoutPrompt)
	}
	return nil
}

func unless(is bool, problem string) error {
	if is {
		return nil
	}
	return errors.New(problem)
}

func inOrder(parts ...func() error) error {
	for _, part := range parts {
		if err := part(); err != nil {
			return err
		}
	}
	return nil
}
