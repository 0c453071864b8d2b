package e2e

import (
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/smtp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Tests of the ready-made applications.

// attached returns an email's audio attachment.
func attached(t *testing.T, email *mail.Message) tone.Sound {
	t.Helper()
	_, about, err := mime.ParseMediaType(email.Header.Get("Content-Type"))
	must(t, err)
	for parts := multipart.NewReader(email.Body, about["boundary"]); ; {
		part, err := parts.NextPart()
		must(t, err)
		if part.FileName() == "" {
			continue
		}
		wav, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, part))
		must(t, err)
		file := filepath.Join(t.TempDir(), "message.wav")
		must(t, os.WriteFile(file, wav, 0o600))
		sound, err := tone.ReadWAV(file)
		must(t, err)
		return sound
	}
}

// Nobody answers. The caller's message comes by mail, and is heard in the portal.
func TestVoiceMail(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	post := smtp.New(t)
	post.Start(t)
	n := startRun(t, ctx, append(flags{"--mail-server", post.Address, "--mail-from", "conclave@example.com", "--portal-url", "https://example.com"}, localAppFlags(t)...)...)
	command(t, ctx, n, "people", "add", "bob@example.com", "--role", "customer", "--customer", "Acme")
	addUser(t, ctx, n, "bob", "conf1234")
	routeToApp(t, ctx, n, "conf1234", "4930111", "--example", "voice-mail", "--set", "user=bob", "--set", "rings=2", "--set", "mail=Bob@Example.com", "--set", "greeting=Speak.")
	ann, bob := phone(t, 0, baresip.Options{}), deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{})
	must(t, ann.Dial(ctx, "4930111", n.SIP()))
	rings(t, ctx, bob)
	closedByNode(t, ctx, bob)
	await(t, ctx, "the message is being taken", func() ([]recorded, bool) { list := recordings(t, ctx, n); return list, len(list) > 0 })
	listensOn(t, ctx, ann, 3*time.Second)
	must(t, ann.Hangup(ctx))
	if mixes, _ := download(t, ctx, n, finished(t, ctx, n, 0, 1)); !has(mixes[0], 0) {
		t.Error("the recording has not what the caller said")
	}
	email := post.Emails(t, 1)[0]
	if subject := email.Header.Get("Subject"); !strings.Contains(subject, ann.Name()) || !has(attached(t, email), 0) {
		t.Errorf("the letter %q has not what the caller said", subject)
	}
	if m := bobsMessage(t, ctx, n); m.LengthSeconds < 1 {
		t.Errorf("the mailbox has %+v", m)
	}

	var invited struct{ Link string }
	must(t, n.Read(ctx, &invited, "people", "invite", "bob@example.com"))
	b := browser.Start(t)
	b.Open(strings.Replace(invited.Link, "https://example.com", n.API(), 1))
	b.Shows("Welcome")
	b.Type("[name=password]", "four words are enough")
	b.Click("form", "Continue")
	b.Shows("Balance")
	b.Click("nav", "Recordings")
	b.Shows("Voice mail from " + ann.Name() + " to 4930111")
	b.Click("main", "Play")
	b.Holds("document.querySelector('audio')?.duration > 0")
}

// By day the attendant connects whom the caller chooses. On a holiday it takes a message.
func TestAttendant(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	addUser(t, ctx, n, "bob", "conf1234")
	routeToApp(t, ctx, n, "conf1234", "4930111", "--example", "attendant", "--set", "hours=Mon-Sun 00:00-24:00", "--set", "holidays=", "--set", "zone=UTC")
	ann, bob := phone(t, 0, baresip.Options{}), deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{})
	must(t, ann.Call(ctx, "4930111", n.SIP()))
	listensOn(t, ctx, ann, 3*time.Second)
	must(t, ann.SendDigits(ctx, "2"))
	rings(t, ctx, bob)
	must(t, bob.Accept(ctx))
	talk(t, ctx, ann, 0, bob, 1)
	must(t, bob.Hangup(ctx))
	closedByNode(t, ctx, ann)

	now := time.Now().UTC()
	command(t, ctx, n, "applications", "edit", "app 4930111", "--set", "holidays="+now.Format("01-02")+", "+now.Add(time.Hour).Format(time.DateOnly))
	must(t, ann.Call(ctx, "4930111", n.SIP()))
	await(t, ctx, "a message is being taken", func() ([]recorded, bool) { list := recordings(t, ctx, n); return list, len(list) > 0 })
}

// The first group member to answer gets the call. If none does, a mobile phone accepts it by DTMF.
func TestRingGroup(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	var group []*baresip.Phone
	for i, name := range []string{"alice", "bob"} {
		addUser(t, ctx, n, name, "conf1234")
		group = append(group, deskPhone(t, ctx, i+1, name, n.SIP(), baresip.Options{}))
	}
	ann, mobile := phone(t, 0, baresip.Options{}), outside(t, ctx, n, "conf1234", "491711234567", 3, false)
	routeToApp(t, ctx, n, "conf1234", "4930111", "--example", "ring-group", "--set", "mobile=+49 171 1234567")
	must(t, ann.Dial(ctx, "4930111", n.SIP()))
	picksUp(t, ctx, ann, 2, group...)

	command(t, ctx, n, "applications", "edit", "app 4930111", "--set", "rings=1")
	must(t, ann.Dial(ctx, "4930111", n.SIP()))
	rings(t, ctx, mobile)
	must(t, mobile.Accept(ctx))
	must(t, mobile.Answered(ctx))
	hearsExactly(t, ctx, mobile, 1)
	must(t, mobile.SendDigits(ctx, "1"))
	talk(t, ctx, ann, 0, mobile, 3)
}

// A caller keeps its position without holding. The agent still gets it first, and then the caller who held.
func TestCallbackFromTheQueue(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	addUser(t, ctx, n, "eve", "conf1234")
	routeToApp(t, ctx, n, "conf1234", "4930111", "--example", "queue", "--phones")
	ann, bob := outside(t, ctx, n, "conf1234", "49891234567", 0, true), phone(t, 1, baresip.Options{})
	for i, p := range []*baresip.Phone{ann, bob} {
		must(t, p.Call(ctx, "4930111", n.SIP()))
		waiting(t, ctx, n, "conf1234", i+1)
	}
	must(t, ann.SendDigits(ctx, "1"))
	closedByNode(t, ctx, ann)
	if q := waiting(t, ctx, n, "conf1234", 2); !q.Callers[0].Callback || q.Callers[1].Callback {
		t.Errorf("the queue: %+v", q)
	}
	eve := deskPhone(t, ctx, 2, "eve", n.SIP(), baresip.Options{})
	must(t, eve.Call(ctx, "agent", n.SIP()))
	talk(t, ctx, ann, 0, eve, 2)
	if list := strings.Fields(command(t, ctx, n, "queues", "list", "conf1234")); list[5] != "support" || list[6] != "1" {
		t.Errorf("the queues: %q", list)
	}
	must(t, ann.Hangup(ctx))
	talk(t, ctx, bob, 1, eve, 2)
}
