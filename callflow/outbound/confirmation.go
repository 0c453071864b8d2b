package outbound

import (
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/ivr"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// SavedMobile is the state of a call to a user's mobile. Its JSON is the format between nodes.
type SavedMobile struct {
	User     string `json:"User"`
	Accepted bool   `json:"Accepted,omitempty"`
}

// confirmation is the call.App of a call to a user's mobile, until a key accepts the call. Only that key counts as an answer for the
// fork, so the mobile's voice mail stops no phone. The stay runs from the carrier's answer.
type confirmation struct {
	ivr.Menu
	attempt *attempt
	state   SavedMobile
	next    call.App
	pressed call.Latch
}

// confirmFirst puts a confirmation before the call's application.
func (a *attempt) confirmFirst(b *Branch) {
	a.setMobile(SavedMobile{User: b.Ringing.Phone.User})
	a.mobile.next = a.call.Switch(a.mobile)
	a.in.forked.branch, a.in.forked.refusal = b, a.dialer.branchInvitation(b.Fork, b.Ringing, func(*Rung) {}).forked.refusal
	a.alerting.set(a.call, nil)
}

func (a *attempt) setMobile(state SavedMobile) {
	a.mobile = &confirmation{attempt: a, state: state}
	a.mobile.Menu = ivr.NewMenu(a.call, a.mobile.perform)
	a.call.Party.MobileOf, a.call.Row.Handler = state.User, store.HandlerMobile
}

// showRinging makes the user's lamp blink, so that colleagues can pick the call up.
func (k *confirmation) showRinging() {
	shown := k.attempt.in.forked.branch.Ringing.Shown
	k.attempt.call.ShowMobile(call.Connected{Name: shown.Name, Number: shown.Number})
}

func (k *confirmation) Start() {
	c := k.attempt.call
	k.showRinging()
	c.Audio.Fetch(c.Payer.Customer, prompt.MobileAccept)
	k.Run(&dialogue.Invitation{})
}

func (k *confirmation) perform(e dialogue.Effect) {
	switch e.Kind {
	case dialogue.Introduce:
		k.Play(k.attempt.call.Audio.Prompts(prompt.MobileAccept)...)
	case dialogue.Join:
		k.Stop()
		k.pressed.Set()
	}
}

// intercept hides a call that is not accepted yet from a customer application.
func (k *confirmation) intercept(e call.Event) (consumed bool) {
	if k.state.Accepted {
		return false
	}
	switch e := e.(type) {
	case call.Progressed: // a carrier that has timed out has taken the call off the lamp
		k.showRinging()
	case call.Responded:
		return true
	case call.DTMF:
		k.Handle(e)
		return true
	case call.Ending: // nobody knows for how long the caller has waited
		e.Stay.Unused = k.attempt.in.cancelReason() == signaling.NodeLost
	case call.Resumed: // its fork is lost, or has given it up
		k.attempt.call.Release(store.CauseNodeFailure)
		return true
	}
	return false
}

// await returns when the answered call has won or lost. It runs off the call's turn, because the fork may be at another node.
func (k *confirmation) await(over <-chan struct{}) {
	c := k.attempt.call
	select {
	case <-c.Done():
		return
	case <-over:
	case <-k.pressed.Done():
		if k.attempt.in.forked.refusal(k.attempt.waitsForFork) == nil {
			c.Do(k.accept)
			return
		}
	}
	c.Do(func() { c.ReleaseMobile(store.CauseCancelled) })
}

func (k *confirmation) accept() {
	c := k.attempt.call
	if !c.Active() {
		return
	}
	k.state.Accepted = true
	c.Step("mobile", call.OK, "accepted for "+k.state.User)
	// The user's history lists the call like that of a phone. The usage record keeps the caller ID that the carrier has got.
	c.Row.User, c.Row.From = c.Charge.User().Key, k.attempt.in.forked.branch.Ringing.Caller
	c.ShowLifted()
	c.Switch(k.next)
	c.Failover.Save()
	k.next.Start()
}
