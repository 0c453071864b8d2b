package signaling

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
)

// terminateElsewhere ends a pending INVITE from a new endpoint, by its JSON alone.
func terminateElsewhere(t *testing.T, p PendingInvite) {
	t.Helper()
	text, err := json.Marshal(p)
	var restored PendingInvite
	if err = errors.Join(err, json.Unmarshal(text, &restored)); err == nil {
		err = serve(t, Config{}, newAnswering()).Terminate(t.Context(), restored)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// ringing has one endpoint call another, which sends a 183. It returns the INVITE as the calling one knows it by then.
func ringing(t *testing.T, network string, callee *answering, caller DialogHandler) (sent PendingInvite, result <-chan error) {
	t.Helper()
	target := fmt.Sprintf("sip:bob@%s;transport=%s", address0(serve(t, Config{}, before(callee)), network), network)
	e, pending, dialled := serve(t, Config{}, newAnswering()), make(chan PendingInvite, 2), make(chan error, 1)
	go func() {
		r := DialRequest{Target: target, Offer: []byte(testOffer), Pending: func(p PendingInvite) { pending <- p }}
		_, _, err := e.Dial(context.Background(), r, caller)
		dialled <- err
	}()
	if first := wait(t, pending, "the INVITE"); first.Dialog != nil {
		t.Errorf("there is a dialog before any response: %+v", first.Dialog)
	}
	return wait(t, pending, "the early dialog"), dialled
}

func TestRingingIsEndedElsewhere(t *testing.T) {
	for _, network := range []string{"udp", "tcp"} {
		t.Run("CANCEL by "+network, func(t *testing.T) {
			callee := newAnswering()
			sent, _ := ringing(t, network, callee, newRecorder())
			terminateElsewhere(t, sent)
			if end := wait(t, callee.ended, "the end"); end.Cause != CauseCancelled || end.Q850() != 41 {
				t.Errorf("the callee's call ends with %v, %q", end, end.Reason)
			}
		})
		t.Run("response by "+network, func(t *testing.T) {
			callee := newAnswering()
			_, result := ringing(t, network, callee, newRecorder())
			received, _ := wait(t, callee.dialogs, "the early dialog").Pending()
			terminateElsewhere(t, received)
			if refused, is := errors.AsType[*StatusError](wait(t, result, "the refusal")); !is || refused.Status != 503 {
				t.Errorf("the caller gets %v", refused)
			}
		})
	}
}

// The lost endpoint has had no time to replicate the answer. Its peer gets a BYE, whichever side has called.
func TestAnswerThatCrossesTheLossIsHungUp(t *testing.T) {
	for _, lost := range []string{"caller", "callee"} {
		t.Run(lost, func(t *testing.T) {
			callee, caller := newAnswering(), newRecorder()
			pending, result := ringing(t, "udp", callee, caller)
			d, survivor := wait(t, callee.dialogs, "the early dialog"), callee.recorder
			if lost == "callee" {
				pending, _ = d.Pending()
				survivor = caller
			}
			if err := errors.Join(d.Answer(), wait(t, result, "the answer"), d.AwaitACK(t.Context())); err != nil {
				t.Fatal(err)
			}
			if _, is := d.Pending(); is {
				t.Error("an answered INVITE is pending")
			}
			terminateElsewhere(t, pending)
			if end := wait(t, survivor.ended, "the end"); end.Cause != CauseBye {
				t.Errorf("the call ends with %v", end)
			}
		})
	}
}
