package e2e

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/smtp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// addMailboxUsers adds the users ann (101) and bob (102) to an account.
func addMailboxUsers(t *testing.T, ctx context.Context, n *node.Node, account string) {
	t.Helper()
	for user, extension := range map[string]string{"ann": "101", "bob": "102"} {
		addUser(t, ctx, n, user, account)
		command(t, ctx, n, "users", "edit", user, "--extension", extension)
	}
}

// speaksFor waits until a phone has spoken for a time after the beep. The audio that it gets meanwhile is the clock.
func speaksFor(t *testing.T, ctx context.Context, p *baresip.Phone, d time.Duration) {
	t.Helper()
	await(t, ctx, p.Name()+" has heard nothing for "+d.String(), func() (float64, bool) {
		heard, err := p.Heard()
		must(t, err)
		level := tone.RMS(heard.Between(heard.Duration()-d, heard.Duration()).Samples)
		return level, level < -60
	})
}

// messageLamp waits until the last message-summary that a phone has got has some counts, such as "1/0".
func messageLamp(t *testing.T, ctx context.Context, p *baresip.Phone, counts string) string {
	t.Helper()
	return await(t, ctx, "the message lamp of "+p.Name()+" shows "+counts, func() (last string, ok bool) {
		for _, e := range p.Events() {
			if e.Type == baresip.MessageWaiting {
				last = e.Param
			}
		}
		return last, strings.Contains(last, "Voice-Message: "+counts)
	})
}

// leaveMessage has a phone call bob's mailbox, skip the greeting, and begin to speak.
func leaveMessage(t *testing.T, ctx context.Context, p *baresip.Phone, n *node.Node) {
	t.Helper()
	must(t, p.Call(ctx, "*99102", n.SIP()))
	loadWords(t).hearsGreeting(ctx, p, "102")
	must(t, p.SendDigits(ctx, "#"))
	speaksFor(t, ctx, p, 2*time.Second)
}

func TestMailbox(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n, w := startRun(t, ctx), loadWords(t)
	addMailboxUsers(t, ctx, n, "conf1234")
	ann := deskPhone(t, ctx, 1, "ann", n.SIP(), baresip.Options{})
	bob := deskPhone(t, ctx, 2, "bob", n.SIP(), baresip.Options{MessageLamp: true})

	leaveMessage(t, ctx, ann, n)
	must(t, ann.Hangup(ctx))
	if summary := messageLamp(t, ctx, bob, "1/0"); !strings.Contains(summary, "Message-Account: sip:*97@") {
		t.Error(summary)
	}

	must(t, bob.Call(ctx, "*97", n.SIP()))
	w.hears(ctx, bob, prompt.MailYouHave)
	must(t, bob.SendDigits(ctx, "1"))
	w.hears(ctx, bob, prompt.MailFrom, prompt.Number1, prompt.Number0, prompt.Number1)
	must(t, bob.HearsPlayed(ctx, tone.Caller(1), time.Second))
	messageLamp(t, ctx, bob, "0/1")
	must(t, bob.SendDigits(ctx, "7"))
	messageLamp(t, ctx, bob, "0/0")
	if strings.Contains(ann.Log(), "NOTIFY sip:") {
		t.Error("a phone has got a NOTIFY although its mailbox has never had a message")
	}
}

// A user records a greeting and sets a PIN by phone. A colleague hears the greeting, and leaves a message, which
// comes by e-mail too. The PIN then opens the mailbox for her, and for a caller who was transferred.
func TestMailboxGreetingAndPIN(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	mail := smtp.New(t)
	mail.Start(t)
	n := startRun(t, ctx, "--mail-server", mail.Address, "--mail-from", "pbx@example.com", "--portal-url", "https://example.com")
	w := loadWords(t)
	addMailboxUsers(t, ctx, n, "conf1234")
	command(t, ctx, n, "people", "add", "bob@example.com", "--customer", "Acme", "--role", "readonly")
	command(t, ctx, n, "users", "edit", "bob", "--email", "bob@example.com")
	ann, bob := deskPhone(t, ctx, 1, "ann", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "bob", n.SIP(), baresip.Options{})
	if err := ann.Call(ctx, "*97102", n.SIP()); err == nil || !strings.Contains(err.Error(), "403") {
		t.Fatalf("a colleague's mailbox without a PIN: %v", err)
	}

	must(t, bob.Call(ctx, "*97", n.SIP()))
	w.hears(ctx, bob, prompt.MailNoNew)
	must(t, bob.SendDigits(ctx, "034711#4711#"))
	w.hears(ctx, bob, prompt.MailSaved)
	must(t, bob.SendDigits(ctx, "1#"))
	speaksFor(t, ctx, bob, 3*time.Second)
	must(t, bob.SendDigits(ctx, "#"))
	must(t, bob.HearsPlayed(ctx, tone.Caller(2), time.Second))
	must(t, bob.Hangup(ctx))

	must(t, ann.Call(ctx, "*99bob", n.SIP()))
	must(t, ann.HearsPlayed(ctx, tone.Caller(2), time.Second))
	speaksFor(t, ctx, ann, 2*time.Second)
	must(t, ann.Mute(ctx, true))
	w.hears(ctx, ann, prompt.MailSaved, prompt.Goodbye)
	closedByNode(t, ctx, ann)
	await(t, ctx, "bob's phone, which does not subscribe, gets the counts", func() (string, bool) {
		return "", strings.Contains(bob.Log(), "Voice-Message: 1/0")
	})
	email := mail.Emails(t, 1)[0]
	if subject := email.Header.Get("Subject"); subject != "Voice mail from ann (101)" || !has(attached(t, email), 1) {
		t.Errorf("the e-mail %q lacks what ann has said", subject)
	}

	must(t, ann.Call(ctx, "*97102", n.SIP()))
	w.hears(ctx, ann, prompt.MailEnterPIN)
	must(t, ann.SendDigits(ctx, "1234#"))
	w.hears(ctx, ann, prompt.MailWrongPIN)
	must(t, ann.SendDigits(ctx, "4711#"))
	w.hears(ctx, ann, prompt.MailOneNew)
	must(t, ann.Hangup(ctx))

	command(t, ctx, n, "numbers", "add", "4989555102", "--forward", "sip:ann@conclave", "--account", "conf1234")
	outside := phone(t, 3, baresip.Options{})
	must(t, outside.Dial(ctx, "4989555102", n.SIP()))
	rings(t, ctx, ann)
	must(t, ann.Accept(ctx))
	must(t, ann.Hears(ctx, tone.Caller(3), 300*time.Millisecond))
	must(t, ann.Transfer(ctx, "sip:*99102@"+n.SIP()))
	must(t, outside.HearsPlayed(ctx, tone.Caller(2), 300*time.Millisecond))
	must(t, outside.SendDigits(ctx, "*4711#"))
	w.hears(ctx, outside, prompt.MailOneNew)
	must(t, outside.HearsPlayed(ctx, tone.Caller(1), time.Second))
}

// The caller's node is killed in mid-sentence. The message has both parts, and plays at another site. Its deletion reaches the node that
// was down.
func TestMessageOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, b1 := c.nodes["a1"], c.nodes["b1"]
	addMailboxUsers(t, ctx, a1, "acme-1")
	ann := deskPhone(t, ctx, 1, "ann", a1.SIP(), baresip.Options{})
	bob := deskPhone(t, ctx, 2, "bob", b1.SIP(), baresip.Options{MessageLamp: true})

	leaveMessage(t, ctx, ann, a1)
	speaksFor(t, ctx, ann, 4*time.Second)
	a1.Kill9()
	await(t, ctx, "the call has failed over", func() (string, bool) {
		return "", strings.Contains(c.nodes["a2"].Log()+c.nodes["a3"].Log(), "call taken over")
	})
	resumed := time.Now()
	await(t, ctx, "ann has spoken some more", func() (string, bool) { return "", time.Since(resumed) > 2*time.Second })
	must(t, ann.SendDigits(ctx, "#"))
	loadWords(t).hears(ctx, ann, prompt.MailSaved)
	messageLamp(t, ctx, bob, "1/0")
	var messages []v1.VoiceMessage
	must(t, b1.Read(ctx, &messages, "voicemail", "list", "bob"))
	if len(messages) != 1 || messages[0].LengthSeconds < 5 {
		t.Fatalf("%+v", messages)
	}

	must(t, bob.Call(ctx, "*97", b1.SIP()))
	must(t, bob.HearsPlayed(ctx, tone.Caller(1), time.Second))
	messageLamp(t, ctx, bob, "0/1")
	command(t, ctx, b1, "voicemail", "remove", "bob", messages[0].ID)
	must(t, a1.StartAgain())
	for name, n := range c.nodes {
		await(t, ctx, name+" has deleted the audio", func() ([]string, bool) {
			files, err := filepath.Glob(filepath.Join(n.DataDir(), "voicemail", "*"))
			return files, err == nil && len(files) == 0
		})
	}
}
