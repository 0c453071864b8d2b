package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const demoPassword = "wonderland"

// The tones of a browser's microphone, and of the SIP phones that it talks with.
var pageTone, deskTone = tone.Caller(0), tone.Caller(1)

// softphone is a browser that has the softphone page open.
type softphone struct {
	*browser.Browser
	t   *testing.T
	ctx context.Context
}

func openSoftphone(t *testing.T, ctx context.Context, url string) softphone {
	t.Helper()
	s := softphone{browser.Speaking(t, pageTone), t, ctx}
	s.Open(url)
	s.Listen()
	return s
}

func (s softphone) signIn(user, password string) {
	s.t.Helper()
	s.fill("#user", user)
	s.fill("#password", password+"\r")
}

func (s softphone) fill(field, text string) {
	s.t.Helper()
	s.Evaluate(fmt.Sprintf("document.querySelector(%q).value = ''", field))
	s.Type(field, text)
}

func (s softphone) dial(number string) { s.t.Helper(); s.fill("#number", number+"\r") }

func (s softphone) lists(user, presence string) {
	s.t.Helper()
	s.Holds(fmt.Sprintf("document.querySelector('[data-user=%s] .notes')?.textContent === %q", user, presence))
}

// talksWith expects the tones in both directions.
func (s softphone) talksWith(c *caller.Call) {
	s.t.Helper()
	s.Hears(deskTone)
	must(s.t, c.AwaitTone(s.ctx, int(pageTone), 300*time.Millisecond))
}

// isAnsweredBy has a phone take the page's call.
func (s softphone) isAnsweredBy(line *caller.Line) *caller.Call {
	s.t.Helper()
	c := s.rings(line)
	must(s.t, c.Answer(s.ctx))
	s.talksWith(c)
	return c
}

func (s softphone) rings(line *caller.Line) *caller.Call {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
	defer cancel()
	c, err := line.Ringing(ctx)
	if err != nil {
		s.t.Fatalf("%v; the page says:\n%s", err, s.Read("main"))
	}
	return c
}

// isCalledBy returns when the page rings. result waits for the caller's side.
func (s softphone) isCalledBy(line *caller.Line, user string) (result func() (*caller.Call, error)) {
	s.t.Helper()
	var c *caller.Call
	done := make(chan error, 1)
	go func() {
		var err error
		c, err = line.Call(s.ctx, user)
		done <- err
	}()
	s.Shows("Incoming call")
	return func() (*caller.Call, error) { err := <-done; return c, err }
}

func (s softphone) answers(line *caller.Line, user string) *caller.Call {
	s.t.Helper()
	result := s.isCalledBy(line, user)
	s.Click("main", "Answer")
	c, err := result()
	must(s.t, err)
	s.talksWith(c)
	return c
}

func (s softphone) hangsUpOn(c *caller.Call) {
	s.t.Helper()
	s.Click("main", "Hang up")
	s.awaitEnd(c)
}

func (s softphone) awaitEnd(c *caller.Call) {
	s.t.Helper()
	select {
	case <-c.Done():
	case <-s.ctx.Done():
		s.t.Fatal("the phone's call has not ended")
	}
}

func registeredLine(t *testing.T, ctx context.Context, n *node.Node, user, password string) *caller.Line {
	t.Helper()
	p, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1")})
	must(t, err)
	t.Cleanup(func() { must(t, p.Close()) })
	p.ListenFor(int(pageTone))
	line, err := p.Register(ctx, caller.Account{Server: netip.MustParseAddrPort(n.SIP()), User: user, Password: password, Tone: int(deskTone)})
	must(t, err)
	return line
}

// A user follows a link to a number, signs in, calls a colleague's phone, and is called by it. The colleague's presence follows.
func TestSoftphonePageMakesAndTakesCalls(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "users", "edit", "bob", "--name", "Bob <b>Müller")
	s := openSoftphone(t, ctx, n.API()+"/phone/#call=102")
	s.Shows("Sign in to call 102.")
	s.signIn("alice", "looking-glass")
	s.Shows("The user name or password is wrong.")
	s.signIn("alice", demoPassword)
	s.Shows("alice · 101", "Ready for calls.", "Bob <b>Müller")
	s.lists("bob", "Offline")
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s.lists("bob", "Available")

	s.Click("*[@id='dial']", "Call")
	c := s.isAnsweredBy(bob)
	s.lists("bob", "On the phone")
	s.hangsUpOn(c)
	s.lists("bob", "Available")

	c = s.answers(bob, "101")
	s.Holds(`document.querySelector('#peer').textContent === 'Bob <b>Müller'`)
	must(t, c.HangUp(ctx))
	s.Shows("Call ended.")
	s.isToldToUseAnotherPhone("112", "Ringing…")
	s.Click("main", "Hang up")
	s.Open("about:blank")
	hasPresence(t, ctx, n, "alice", "offline")
}
