package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// In a browser, an operator creates a customer whose room is called at once, views codecs and participants, mutes a caller, follows a
// call's trace, and drains the node. Nothing is shown without a valid token. CONCLAVE_PICTURES=DIR saves screenshots.
func TestConsole(t *testing.T) {
	t.Parallel()
	ctx := within(t, 240*time.Second)
	n := startNode(t, ctx)
	b := browser.Start(t)
	picture := func(name string) {
		if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
			must(t, os.WriteFile(filepath.Join(dir, name+".png"), b.Picture(), 0o600))
		}
	}
	phones := []*baresip.Phone{phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{})}
	for _, p := range phones {
		dialIn(t, ctx, n, p, guestCode)
	}
	joined(t, ctx, n, 2)

	b.Open(n.API() + "/")
	b.Shows("their phones cannot make emergency calls")
	b.Click("li[contains(.,'Emergency calls')]", "Skip")
	b.Shows("Skipped", "are anonymous")
	b.Click("li[contains(.,'Caller ID')]", "Skip")
	b.Shows("All is well", "People in conferences", "Demo room", "Drain")
	picture("cluster")
	b.Click("main", "local")
	b.Shows("1 of 1 up", "Journal backlog")
	picture("site")

	callNewCustomer(t, ctx, n, b)

	b.Click("nav", "Codecs")
	b.Shows("Payload type", "PCMU", "G722")
	var list []v1.Codec
	must(t, json.Unmarshal([]byte(command(t, ctx, n, "codecs", "--json")), &list))
	if rows := b.Rows(); rows != len(list) {
		t.Errorf("%d codecs are shown, there are %d", rows, len(list))
	}
	for _, c := range list {
		b.Shows(c.Name, c.Reason)
	}
	picture("codecs")

	s := show(t, ctx, n, func(s shown) bool { return len(s.Participants) == 2 }, "Demo room")
	b.Click("nav", "Conferences")
	b.Click("main", "Demo room")
	b.Shows(s.Participants[0].Caller, s.Participants[1].Caller, "PCMU")
	picture("conference")
	hearsExactly(t, ctx, phones[0], 2, 1)
	b.Click("tr[2]", "Mute")
	b.Shows("muted by a moderator")
	s = show(t, ctx, n, func(s shown) bool { return s.Participants[1].MutedByModerator }, "Demo room")
	must(t, phones[0].HearsNone(ctx, time.Second, tone.Caller(1)))
	b.Click("tr[2]", "Unmute")
	b.Hides("muted by a moderator")
	must(t, phones[0].Hears(ctx, tone.Caller(1), time.Second))

	person := baresip.Start(t, baresip.Options{Name: "+49891234567", Tone: tone.Caller(2), Answers: true})
	command(t, ctx, n, "carriers", "set", "Example", person.Address())
	command(t, ctx, n, "routes", "add", "Example", "--number", "4989")
	b.Type("#number", "+49 89 1234567")
	b.Click("main", "Call")
	must(t, person.Answered(ctx))
	must(t, person.SendDigits(ctx, "1"))
	b.Shows("+49891234567")
	must(t, phones[0].Hears(ctx, tone.Caller(2), time.Second))
	b.Click("nav", "Carriers")
	b.Shows("This machine", "Example", "+4989 …", "works")
	picture("carriers")

	b.Click("nav", "Calls")
	b.Click("main", s.Participants[0].Caller)
	b.Shows("SIP messages", "INVITE", "authorize")
	picture("call")

	b.Click("nav", "Cluster")
	b.Click("main", "Drain")
	b.Shows("takes no new calls", "3 calls that came in here continue at another node")
	b.Click("dialog", "Drain")
	b.Shows("draining", "Return to service")

	b.Open("about:blank")
	b.Open(n.API() + "/console/#/codecs")
	b.Evaluate("sessionStorage.setItem('conclave-token', 'cv_wrong')")
	b.Shows("Sign in", "The token is unknown")
	picture("sign-in")
	var made struct{ Secret string }
	must(t, n.Read(ctx, &made, "tokens", "add", "desk", "--role", "operator"))
	b.Type("#token", made.Secret)
	b.Click("form", "Sign in")
	b.Shows("Payload type", "Sign out")
	b.Hides("failed")
}

// callNewCustomer has the operator make a customer, its account, number and room, which somebody calls.
func callNewCustomer(t *testing.T, ctx context.Context, n *node.Node, b *browser.Browser) {
	t.Helper()
	add := func(one string, fields ...string) {
		b.Click("main", "New "+one)
		for i := 0; i < len(fields); i += 2 {
			b.Type("dialog [name="+fields[i]+"]", fields[i+1])
		}
		b.Click("dialog", "Add")
		b.Shows("Added " + fields[1] + ".")
		b.Holds(fmt.Sprintf("document.querySelector('main').innerText.includes(%q)", fields[1])) // the buttons have stopped moving
	}
	b.Click("nav", "Customers")
	add("customer", "name", "Acme")
	add("account", "name", "acme-1", "openingBalance", "20")
	add("number", "number", "+49897654321")
	b.Click("nav", "Rooms")
	b.Click("main", "New room")
	b.Type("[name=name]", "Acme's own")
	b.Type("[name=account]", "acme-1")
	b.Type("[name=guestCode]", "24680")
	b.Shows("+49897654321")
	b.Type("[name=codeSpace]", "+49897654321")
	b.Click("main", "Create room")
	b.Shows("Acme's own is ready.", "49897654321")
	p := phone(t, 4, baresip.Options{})
	must(t, p.Call(ctx, "49897654321", n.SIP()))
	must(t, p.SendDigits(ctx, "24680#"))
	b.Shows("1 person")
	must(t, p.Hangup(ctx))
	b.Shows("Past conferences", "View all")
}
