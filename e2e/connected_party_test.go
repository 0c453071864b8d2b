package e2e

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// wasTold waits until a phone's SIP trace has a message with a start line and the identity of a user. Neither softphone has a
// display for P-Asserted-Identity.
func wasTold(t *testing.T, trace func() string, start, name, user string) {
	t.Helper()
	message := regexp.MustCompile(`(?m)^` + start + `.*\n(?:[\w-]+: .*\n)*P-Asserted-Identity: "` + name + `" <sip:` + user + `@conclave>`)
	await(t, within(t, time.Minute), "the phone is told of "+user, func() (string, bool) { return "", message.MatchString(trace()) })
}

// Linphone calls a user whose calls are forwarded to a baresip, which then transfers it to another.
func TestSoftphonesRingAndLearnTheConnectedParty(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	for user, name := range map[string]string{"ann": "Ann Adams", "bob": "Bob Brown", "cat": "Cat Clark", "dan": "Dan Davis"} {
		addUser(t, ctx, n, user, "conf1234")
		command(t, ctx, n, "users", "edit", user, "--name", name)
	}
	command(t, ctx, n, "users", "forwarding", "bob", "--always", "cat")
	cat, dan := deskPhone(t, ctx, 1, "cat", n.SIP(), baresip.Options{}), deskPhone(t, ctx, 2, "dan", n.SIP(), baresip.Options{})
	ann := linphone.Start(t, linphone.Options{Name: "ann", Tone: tone.Caller(0), Registrar: n.SIP(), Password: userPassword})
	hasPhones(t, ctx, n, "ann", 1)
	annsTrace := func() string {
		text, err := os.ReadFile(ann.Trace())
		must(t, err)
		return string(text)
	}
	ringsFor := func(p *baresip.Phone, user string) {
		incoming, err := p.Await(ctx, baresip.Incoming)
		must(t, err)
		if !strings.HasPrefix(incoming.Peer, "sip:"+user+"@") {
			t.Errorf("%s shows %s, want %s", p.Name(), incoming.Peer, user)
		}
	}
	talksToAnn := func(p *baresip.Phone, nth int) {
		must(t, errors.Join(ann.Hears(ctx, tone.Caller(nth), time.Second), p.Hears(ctx, tone.Caller(0), 500*time.Millisecond)))
	}

	must(t, ann.CallAndWait(ctx, "bob", "127.0.0.1", func() error {
		ringsFor(cat, "ann")
		await(t, ctx, "Linphone gets 180", func() (string, bool) { return "", strings.Contains(annsTrace(), "SIP/2.0 180 Ringing") })
		return cat.Accept(ctx)
	}))
	wasTold(t, annsTrace, "SIP/2.0 200", "Cat Clark", "cat")
	talksToAnn(cat, 1)

	must(t, cat.Transfer(ctx, "sip:dan@"+n.SIP()))
	ringsFor(dan, "ann")
	must(t, dan.Accept(ctx))
	wasTold(t, annsTrace, "(UPDATE|INVITE) ", "Dan Davis", "dan")
	talksToAnn(dan, 2)
	must(t, ann.Hangup(ctx))
	_, err := dan.Closed(ctx)
	must(t, err)

	must(t, ann.Answer(ctx, func() error { return dan.Dial(ctx, "ann", n.SIP()) }))
	must(t, dan.Answered(ctx))
	wasTold(t, dan.Log, "SIP/2.0 200", "Ann Adams", "ann")
	if !strings.Contains(annsTrace(), `From: "Dan Davis" <sip:dan@`) || !strings.Contains(dan.Log(), "SIP/2.0 180 Ringing") {
		t.Errorf("Linphone is not shown the caller, or baresip gets no 180:\n%s", dan.Log())
	}
	talksToAnn(dan, 2)
}
