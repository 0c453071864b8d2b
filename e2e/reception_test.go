package e2e

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// lampRow is a phone's busy lamps, by what they watch.
type lampRow map[string]*caller.Subscription

// shows waits until the named lamps have their states, and all others are dark.
func (r reception) shows(row lampRow, states map[string]caller.Lamp) {
	r.Helper()
	for target, lamp := range row {
		state, named := states[target]
		if !named {
			state = caller.Dark
		}
		must(r.T, lamp.Await(r.ctx, state))
	}
}

// One call passes through the whole office. All who talk have a baresip, which has no busy lamps, so eve's phone shows those.
func TestReceptionistsDay(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, words := startRun(t, ctx), loadWords(t)
	r := newReception(t, ctx, n, "conf1234")
	addUser(t, ctx, n, "dan", "conf1234")
	addUser(t, ctx, n, "eve", "conf1234")
	command(t, ctx, n, "users", "edit", "dan", "--extension", "104")
	command(t, ctx, n, "office", "set", "Acme", "--voice-mail", "--ring-time", "3s")
	outside := phone(t, 0, baresip.Options{})
	bob, cat := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "cat", n.SIP(), baresip.Options{})
	dan := deskPhone(t, ctx, 4, "dan", n.SIP(), baresip.Options{MessageLamp: true})
	eve, row := r.register("eve", n), lampRow{}
	for _, target := range []string{"bob", "cat", "104", "*701"} {
		row[target] = r.lamp(eve, target)
	}
	type lamps = map[string]caller.Lamp
	const moment = 300 * time.Millisecond
	music := float64(parkTones["music"])
	r.shows(row, nil)

	t.Log("bob answers")
	must(t, outside.Dial(ctx, receptionNumber, n.SIP()))
	rings(t, ctx, bob)
	r.shows(row, lamps{"bob": caller.Blinking})
	must(t, bob.Accept(ctx))
	hearEachOther(t, ctx, outside, 0, bob, 1)
	r.shows(row, lamps{"bob": caller.Lit})

	t.Log("bob holds, and comes back")
	must(t, bob.Hold(ctx))
	must(t, outside.Hears(ctx, music, moment))
	must(t, outside.HearsNone(ctx, moment, tone.Caller(1)))
	r.shows(row, lamps{"bob": caller.Lit})
	must(t, bob.Resume(ctx))
	must(t, outside.Hears(ctx, tone.Caller(1), moment))
	must(t, outside.HearsNone(ctx, moment, music))

	t.Log("bob parks")
	must(t, bob.Transfer(ctx, "sip:*701@"+n.SIP()))
	r.shows(row, lamps{"*701": caller.Lit})
	must(t, outside.Hears(ctx, music, moment))

	t.Log("cat retrieves")
	must(t, cat.Call(ctx, "*701", n.SIP()))
	hearEachOther(t, ctx, outside, 0, cat, 2)
	must(t, outside.HearsNone(ctx, moment, music))
	r.shows(row, lamps{"cat": caller.Lit})

	t.Log("cat transfers to dan, who does not answer")
	must(t, cat.Transfer(ctx, "sip:104@"+n.SIP()))
	rings(t, ctx, dan)
	closedByNode(t, ctx, dan)
	words.hearsGreeting(ctx, outside, "104")
	r.shows(row, nil)

	t.Log("the caller leaves a message")
	must(t, outside.SendDigits(ctx, "#"))
	speaksFor(t, ctx, outside, 2*time.Second)
	must(t, outside.Hangup(ctx))
	messageLamp(t, ctx, dan, "1/0")

	t.Log("dan listens")
	must(t, dan.Call(ctx, "*97", n.SIP()))
	r.shows(row, lamps{"104": caller.Lit})
	words.hears(ctx, dan, prompt.MailYouHave)
	must(t, dan.SendDigits(ctx, "1"))
	must(t, dan.Hears(ctx, tone.Caller(0), time.Second))
	messageLamp(t, ctx, dan, "0/1")
	must(t, dan.Hangup(ctx))

	noCalls(t, ctx, n)
	r.shows(row, nil)
	r.charged(n, 1)
	for _, lamp := range row {
		for _, notify := range lamp.Notifications() {
			if notify.Status != 200 {
				t.Errorf("%s has refused a NOTIFY: %s", lamp, notify)
			}
		}
	}
}
