package e2e

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// addColleagues adds ann (111) and bob (102) to an account.
func addColleagues(t *testing.T, ctx context.Context, n *node.Node, account string) {
	t.Helper()
	for name, more := range map[string][]string{"ann": {"--extension", "111", "--name", "Ann Lee"}, "bob": {"--extension", "102"}} {
		_, err := n.CommandWith(ctx, userPassword+"\n", append([]string{"users", "set", name, "--account", account}, more...)...)
		must(t, err)
	}
}

// addStranger adds eve, the user of another customer, to a node of `conclave dev`.
func addStranger(t *testing.T, ctx context.Context, n *node.Node) {
	t.Helper()
	command(t, ctx, n, "customers", "add", "Other")
	command(t, ctx, n, "accounts", "add", "other-1", "--customer", "Other", "--tariff", "Demo conferencing", "--balance", "1")
	addUser(t, ctx, n, "eve", "other-1")
}

// textPhone registers a new phone of a user.
func textPhone(t *testing.T, ctx context.Context, user string, at *node.Node) *caller.Line {
	t.Helper()
	p, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1")})
	must(t, err)
	t.Cleanup(func() { must(t, p.Close()) })
	line, err := p.Register(ctx, caller.Account{Server: netip.MustParseAddrPort(at.SIP()), User: user, Password: userPassword})
	must(t, err)
	return line
}

// hasMessages waits until a phone has received exactly these texts.
func hasMessages(t *testing.T, ctx context.Context, line *caller.Line, want ...string) []caller.Message {
	t.Helper()
	got := await(t, ctx, line.Account().User+" has messages", func() ([]caller.Message, bool) {
		got := line.Messages()
		return got, len(got) >= len(want)
	})
	if !slices.EqualFunc(got, want, func(m caller.Message, text string) bool { return m.Text == text }) {
		t.Fatalf("%s has the messages %+v, want %q", line.Account().User, got, want)
	}
	return got
}

// awaitDirectDelivery sends messages to a user until one is not stored, which shows that the stored ones are all marked as delivered.
// It returns their texts.
func awaitDirectDelivery(t *testing.T, ctx context.Context, from *caller.Line, to string) (sent []string) {
	t.Helper()
	await(t, ctx, "a message is delivered directly", func() (error, bool) {
		sent = append(sent, "again")
		err := from.Text(ctx, to, "again", 200)
		return err, err == nil
	})
	return sent
}

const (
	typingType = "application/im-iscomposing+xml"
	typing     = `<isComposing xmlns="urn:ietf:params:xml:ns:im-iscomposing"><state>active</state></isComposing>`
)

func TestMessagesBetweenColleagues(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	addColleagues(t, ctx, n, "conf1234")
	addStranger(t, ctx, n)
	ann, eve := textPhone(t, ctx, "ann", n), textPhone(t, ctx, "eve", n)
	send := func(status int, body string, headers ...string) {
		t.Helper()
		res, err := ann.Send(ctx, "MESSAGE", "bob", body, headers...)
		must(t, err)
		if res.StatusCode != status {
			t.Errorf("%.40q with %q gets %d, want %d", body, headers, res.StatusCode, status)
		}
	}
	must(t, eve.Text(ctx, "bob", "from another customer", 404))
	must(t, eve.Text(ctx, "102", "from another customer", 404))
	must(t, ann.Text(ctx, "bob", strings.Repeat("a", 4097), 413))
	must(t, ann.Text(ctx, "bob", "B\xfcro", 415))
	send(415, "<b>bold</b>", "Content-Type: text/html")
	send(400, "no envelope", "Content-Type: message/cpim")
	send(480, typing, "Content-Type: "+typingType)

	// Messages wait while bob has no phone. Their sender is ann, whatever they claim.
	began := time.Now().Truncate(time.Second)
	must(t, ann.Text(ctx, "bob", "one", 202))
	send(202, "two", "Content-Type: text/plain", `From: "The Boss" <sip:boss@example.com>;tag=1`)
	send(202, "From: <sip:boss@example.com>\r\nimdn.Message-ID: 3\r\n\r\nContent-Type: text/plain\r\n\r\nthree", "Content-Type: message/cpim")
	stored := time.Now()
	mobile, texts := textPhone(t, ctx, "bob", n), []string{"one", "two", "three"}
	for _, m := range hasMessages(t, ctx, mobile, texts...) {
		date, err := http.ParseTime(m.Date)
		if m.From != "ann" || m.Name != "Ann Lee" || m.Type != "text/plain" || err != nil || date.Before(began) || date.After(stored) {
			t.Errorf("bob gets %+v", m)
		}
	}
	texts = append(texts, awaitDirectDelivery(t, ctx, ann, "bob")...)

	desk := textPhone(t, ctx, "bob", n)
	must(t, ann.Text(ctx, "102", "Grüße", 200))
	hasMessages(t, ctx, mobile, append(texts, "Grüße")...)
	hasMessages(t, ctx, desk, "Grüße")
	send(200, typing, "Content-Type: "+typingType)
	hasMessages(t, ctx, desk, "Grüße", typing)

	desk.AnswerMessages(603)
	mobile.AnswerMessages(603)
	must(t, ann.Text(ctx, "bob", "declined", 603))
	desk.AnswerMessages(405)
	must(t, mobile.Unregister(ctx))
	must(t, ann.Text(ctx, "bob", "for a phone with messaging", 202))
	hasMessages(t, ctx, textPhone(t, ctx, "bob", n), "for a phone with messaging")

	for sent := 0; eve.Text(ctx, "eve", "flood", 500) != nil; sent++ {
		if sent == 300 {
			t.Fatal("there is no rate limit")
		}
	}
	command(t, ctx, n, "accounts", "edit", "conf1234", "--blocked")
	must(t, ann.Text(ctx, "bob", "from a blocked account", 403))
	_, err := n.CommandWith(ctx, "another password\n", "users", "set", "ann", "--account", "conf1234")
	must(t, err)
	must(t, ann.Text(ctx, "bob", "with a wrong password", 401))
}
