package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// continuation is how a party of a dial continues: with verbs, or with those of a hook.
type continuation struct {
	Hook  verb.Hook   `json:"Hook,omitzero"`
	Verbs []verb.Verb `json:"Verbs,omitempty"`
}

// redirectProperties are those of an update that redirects a call, its callee, or both.
var redirectProperties = []string{"call_hook", "child_call_hook", "parent_call", "child_call"}

// redirectOf parses them. They make one command, because redirecting either party alone would end the other's call.
func redirectOf(update map[string]json.RawMessage) (control.Command, error) {
	var caller, callee continuation
	for i, into := range []any{&caller.Hook, &callee.Hook, &caller.Verbs, &callee.Verbs} {
		name := redirectProperties[i]
		var err error
		if verbs, is := into.(*[]verb.Verb); is {
			*verbs, err = verb.Parse(update[name])
		} else if _, given := update[name]; given {
			err = json.Unmarshal(update[name], into)
		}
		if err != nil {
			return control.Command{}, fmt.Errorf("%s: %w", name, err)
		}
	}
	k := control.Command{Verb: control.Redirect, Hook: caller.Hook, Verbs: caller.Verbs}
	if callee.Hook.URL != "" || len(callee.Verbs) > 0 {
		k.Verb, k.Data = control.Split, encode(callee)
	}
	return k, nil
}

// split ends a dial, and lets its callee continue with its own verbs. The caller is redirected too if the command says so.
func (s *Session) split(k control.Command) error {
	var next continuation
	if err := json.Unmarshal(k.Data, &next); err != nil {
		return invalid(err)
	}
	callee := s.current().consumedVerb().Callee
	if callee == nil {
		return notNow("the call is not connected by a dial")
	}
	if err := errors.Join(s.checkHook(k.Hook), s.checkHook(next.Hook)); err != nil {
		return err
	}
	s.background(func() { // the application's response may have to pass the WebSocket that waits for this command
		if err := s.releaseCallee(*callee, next, k); err != nil {
			s.client.reportIfFailed(fmt.Errorf("redirect the callee: %w", err))
		}
	})
	return nil
}

func (s *Session) releaseCallee(callee callinfo.Call, next continuation, caller control.Command) (err error) {
	if next.Hook.URL != "" {
		if next.Verbs, err = s.client.request(s.ctx, sessionRedirect, next.Hook, Facts(callee)); err != nil {
			return err
		}
	}
	redirects := caller.Hook.URL != "" || len(caller.Verbs) > 0
	if redirects { // interrupting the dial would hang the callee up; it ends when the callee leaves
		s.flow.follow(func(ctx context.Context) ([]verb.Verb, error) {
			if caller.Hook.URL == "" {
				return caller.Verbs, nil
			}
			return s.redirect(ctx, caller.Hook, verb.Hook{})
		})
	}
	if err = s.bridgeHooks.release(callee.Known, next.Verbs); err != nil && redirects {
		err = errors.Join(err, s.redirected(caller))
	}
	return err
}
