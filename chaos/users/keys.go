package users

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/model"
)

// These codes before a number change nothing that the model knows, since the phones answer only when they are told to.
const hideCode, intercomCode = "*67", "*80"

// setKeys allows intercom, and shares each mailbox with all colleagues, unless the build has neither.
func (s setup) setKeys(ctx context.Context) error {
	users := s.allUsers()
	var requests []admin.Request
	colleagues := map[string][]string{}
	for _, e := range users {
		colleagues[e.Customer] = append(colleagues[e.Customer], s.extension(e.Name))
	}
	for customer := range colleagues {
		requests = append(requests, s.editOffice(customer, admin.Fields{"intercom": true}))
	}
	for _, e := range users {
		if e.Mailbox {
			path := admin.Path("/sip-users/%s/mailbox/listeners", s.username(e.Name, 0))
			requests = append(requests, admin.Put(path, admin.Fields{"listeners": colleagues[e.Customer]}))
		}
	}
	err := s.provisionAll(ctx, requests)
	if s.lacks("intercom and shared mailboxes", err) {
		return nil
	}
	s.hasKeys = true
	return err
}

// prefix is the code that a step's actor dials first, in half of the episodes.
func (e *episode) prefix(step model.Step) string {
	actor, target := e.endpoints[step.Actor], e.endpoints[step.Target]
	switch {
	case !e.hasKeys || step.Verb != model.Dials || !actor.IsUser():
	case e.nth%4 == 2:
		return hideCode
	case e.nth%4 == 3 && actor.Customer == target.Customer && target.Mobile == "" && !target.Sleeps && !e.passesOn(step.Actor):
		return intercomCode
	}
	return ""
}

// checkPrefix judges the INVITE of the phone that a step has made ring. No other call than one by intercom may open a microphone.
func (e *episode) checkPrefix(step model.Step, next model.State) error {
	if next.Act.Rings == model.None {
		return nil
	}
	l := e.legs[next.Act.Rings]
	c, _ := l.get()
	switch prefix, asked := e.prefix(step), strings.Contains(c.Invite(), "answer-after"); {
	case asked != (prefix == intercomCode):
		return fmt.Errorf("the phone of %s is asked to answer by itself: %v, and should be: %v", l.phone.Name, asked, !asked)
	case l.phone.Emergency:
		return unless(strings.HasPrefix(c.Peer(), "+"), "the emergency service is shown no number")
	case prefix == hideCode && !strings.EqualFold(c.Peer(), "anonymous"):
		return fmt.Errorf("%s is shown the hidden number %s", l.phone.Name, c.Peer())
	}
	return nil
}

// passesOn reports whether an actor transfers or parks in the episode, which the caller of an intercom call may not.
func (e *episode) passesOn(actor string) bool {
	return slices.ContainsFunc(e.plan.Steps, func(s model.Step) bool {
		return s.Actor == actor && (s.Verb == model.Transfers || s.Verb == model.Parks || s.Verb == model.Connects)
	})
}
