package e2e

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func TestSharedMailbox(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n, r, w := startRun(t, ctx), reception{t, ctx}, loadWords(t)
	addMailboxUsers(t, ctx, n, "conf1234")
	ann, keys := deskPhone(t, ctx, 1, "ann", n.SIP(), baresip.Options{}), r.register("ann", n)
	isPrivate := func() {
		t.Helper()
		for _, event := range []string{caller.DialogEvent, caller.MessageEvent} {
			if _, err := keys.Subscribe(ctx, event, "*97102"); err == nil || !strings.Contains(err.Error(), "404") {
				t.Errorf("subscribing to %s: %v", event, err)
			}
		}
		_, err := keys.Call(ctx, "*97102")
		if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 403 {
			t.Errorf("listening: %v", err)
		}
	}
	isPrivate()
	command(t, ctx, n, "voicemail", "share", "bob", "--with", "101")
	summary, err := keys.Subscribe(ctx, caller.MessageEvent, "102")
	must(t, err)
	key, owners := r.lamp(keys, "*97102"), r.lamp(r.register("bob", n), "*97")
	show := func(want caller.Lamp, lamps ...*caller.Subscription) {
		t.Helper()
		for _, l := range lamps {
			must(t, l.Await(ctx, want))
		}
	}
	leaveMessage(t, ctx, ann, n)
	must(t, ann.Hangup(ctx))
	show(caller.Lit, summary, key, owners)
	if body := summary.Shown().Body; !strings.Contains(body, "Message-Account: sip:*97102@") {
		t.Error(body)
	}

	command(t, ctx, n, "voicemail", "share", "bob", "--with", "")
	show(caller.Dark, summary, key)
	isPrivate()
	command(t, ctx, n, "voicemail", "share", "bob", "--with", "ann")
	show(caller.Lit, summary, key)

	first := deskPhone(t, ctx, 3, "ann", n.SIP(), baresip.Options{})
	must(t, first.Call(ctx, "*97102", n.SIP()))
	must(t, first.Hears(ctx, tone.Caller(1), time.Second))
	show(caller.Dark, summary, key, owners)

	second := deskPhone(t, ctx, 2, "ann", n.SIP(), baresip.Options{})
	must(t, second.Call(ctx, "*97102", n.SIP()))
	w.hears(ctx, second, prompt.MailNoNew)
	must(t, second.SendDigits(ctx, "034711#4711#"))
	w.hears(ctx, second, prompt.MailNotSaved)
	var box v1.Mailbox
	must(t, n.Read(ctx, &box, "voicemail", "show", "bob"))
	if box.HasPIN {
		t.Error("a listener has given the mailbox a PIN")
	}
}

func TestKeysForDoNotDisturbAndIntercom(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, r := startRun(t, ctx), reception{t, ctx}
	addMailboxUsers(t, ctx, n, "conf1234")
	addUser(t, ctx, n, "cat", "conf1234")
	command(t, ctx, n, "office", "set", "Acme", "--intercom")
	ann, bob, cat := deskPhone(t, ctx, 4, "ann", n.SIP(), baresip.Options{}), r.register("bob", n), r.register("cat", n)
	key := r.lamp(bob, "*78")
	dials := func(phone *caller.Line, want caller.Lamp) {
		t.Helper()
		c, err := phone.Call(ctx, "*78")
		must(t, err)
		<-c.Done()
		must(t, key.Await(ctx, want))
	}
	dials(bob, caller.Lit)
	withoutKey := r.register("bob", n)
	dials(withoutKey, caller.Lit)
	must(t, withoutKey.Unregister(ctx))
	dials(bob, caller.Dark)

	answers := func(l *caller.Line, byItself bool) *caller.Call {
		t.Helper()
		c, err := l.Ringing(ctx)
		must(t, err)
		if strings.Contains(c.Invite(), "Answer-Mode: Auto") != byItself {
			t.Error(c.Invite())
		}
		must(t, c.Answer(ctx))
		return c
	}
	must(t, ann.Dial(ctx, "*80102", n.SIP()))
	called := answers(bob, true)
	must(t, ann.Hears(ctx, tone.Caller(1), 300*time.Millisecond))
	transferred := make(chan error, 1) // only the callee may pass an intercom call on
	go func() { transferred <- called.Transfer(ctx, "cat") }()
	answers(cat, false)
	must(t, <-transferred)
}
