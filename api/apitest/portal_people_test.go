package apitest

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pquerna/otp/totp"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/smtp"
	"github.com/conclave-voice/conclave/web/portal"
)

// withMail has the API send mail by a real server, and serves the portal beside it.
func (f *fixture) withMail(t *testing.T) *smtp.Server {
	server := smtp.New(t)
	server.Start(t)
	m, err := mail.New(mail.Config{Server: server.Address, From: "conferences@example.com"}, clockwork.NewRealClock(), hclog.NewNullLogger())
	f.must(err)
	done := make(chan error, 1)
	go func() { done <- m.Run(t.Context()) }()
	t.Cleanup(func() { f.must(<-done) })
	f.config.Mail, f.config.PortalURL = m, f.server.URL
	mux := http.NewServeMux()
	mux.Handle("/api/", api.New(f.config))
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	return server
}

// linkIn returns the link in the nth e-mail.
func linkIn(t *testing.T, server *smtp.Server, n int) string {
	t.Helper()
	text, err := io.ReadAll(quotedprintable.NewReader(server.Emails(t, n)[n-1].Body))
	link := regexp.MustCompile(`http\S+`).FindString(string(text))
	if err != nil || link == "" {
		t.Fatalf("%v, no link in %q", err, text)
	}
	return link
}

// A manager invites somebody by mail, who chooses a password, uses an authenticator, and forgets the password.
func TestAPersonsFirstDay(t *testing.T) {
	f := newFixture(t, false)
	letters := f.withMail(t)
	b := browser.Start(t)
	b.OnLoad(fmt.Sprintf("Date.now = () => %d", f.clock.Now().UnixMilli())) // the page compares the invitation's end with it
	b.Open(f.server.URL + portal.Prefix + "#/people")
	b.Type("[name=email]", f.one.person.Email)
	b.Type("[name=password]", "a wrong password")
	b.Click("form", "Sign in")
	b.Shows("The e-mail address or the password is wrong")
	b.Type("[name=password]", strings.Repeat("\b", 20)+annsPassword)
	b.Click("form", "Sign in")
	b.Shows("New employee", "Ann one")
	b.Click("main", "New employee")
	b.Type("dialog [name=email]", "juergen@one.example")
	b.Type("dialog [name=name]", "Jürgen <b>Groß</b>")
	b.Click("dialog", "Add employee")
	b.Shows("gets a link by e-mail", "Jürgen <b>Groß</b>", "Invited")
	b.Click("nav", "Sign out")
	b.Shows("Forgotten your password?")

	b.Open("about:blank")
	b.Open(linkIn(t, letters, 1))
	b.Shows("Welcome, Jürgen <b>Groß</b>")
	b.Type("[name=password]", "four words are enough")
	b.Click("form", "Continue")
	b.Shows("Sign out")
	b.Click("nav", "My account")
	b.Shows("juergen@one.example", "this session")
	b.Click("main", "Use an authenticator")
	b.Shows("Without a camera")
	secret := b.Read("dialog code")
	code := func() string {
		text, err := totp.GenerateCode(secret, f.clock.Now())
		f.must(err)
		return text
	}
	b.Type("dialog [name=code]", code())
	b.Type("dialog [name=password]", "four words are enough")
	b.Click("dialog", "Use it")
	b.Shows("Save these recovery codes")
	recovery := strings.Fields(b.Read("dialog pre"))
	b.Click("dialog", "I have them")
	b.Shows("Turn off two-factor authentication")
	b.Click("nav", "Sign out")

	b.Click("main", "Forgotten your password?")
	b.Type("[name=email]", "juergen@one.example")
	b.Click("form", "Send the link")
	f.must(f.clock.BlockUntilContext(t.Context(), 1))
	f.clock.Advance(auth.ResetDelay)
	b.Shows("an e-mail is on its way")
	b.Open("about:blank")
	b.Open(linkIn(t, letters, 2))
	b.Type("[name=password]", "five words are enough, too")
	b.Click("form", "Continue")
	b.Shows("Your password is set. Sign in with it.")
	b.Type("[name=email]", "juergen@one.example")
	b.Type("[name=password]", "five words are enough, too")
	b.Click("form", "Sign in")
	b.Shows("Authenticator or recovery code")
	b.Type("[name=code]", recovery[0])
	b.Click("form", "Sign in")
	b.Shows("My account")

	beginRoom(b, "Half finished")
	b.Click("main", "Create room")
	b.Type("dialog [name=password]", "five words are enough, too\r")
	b.Type("dialog [name=code]", recovery[1]+"\r")
	b.Shows("Half finished is ready.")
}
