package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/sip/screening"
)

// phone gets SIP credentials that work, and returns a function that tries them again.
func (b *tab) phone() func() screening.Outcome {
	f := b.f
	var given v1.PhoneCredentials
	f.must(json.Unmarshal([]byte(b.is(http.StatusOK, http.MethodGet, rest.Prefix+"/session/phone", "")), &given))
	if got := f.registers(given); got != screening.Accepted {
		f.must(fmt.Errorf("new credentials are %s", got))
	}
	guessed := given
	guessed.PasswordHash, _ = screening.HA1(given.Login, given.Realm, "long enough")
	if got := f.registers(guessed); got != screening.Void {
		f.must(fmt.Errorf("a ticket with another password is %s", got))
	}
	return func() screening.Outcome { return f.registers(given) }
}

func (f *fixture) registers(with v1.PhoneCredentials) screening.Outcome {
	node, err := screening.NewChallenger(screening.DefaultChallengerConfig(with.Realm), f.clock)
	f.must(err)
	node.AcceptTickets(websession.Tickets{Keys: f.config.LinkKeys, Tokens: f.store, Clock: f.clock,
		SignOuts: websession.NewSignOuts(f.config.OfficeState)})
	r := screening.Request{Method: "REGISTER", URI: "sip:conclave"}
	challenge, err := digest.ParseChallenge(node.Challenges(r.Source, false)[0])
	f.must(err)
	response, err := digest.Digest(challenge, digest.Options{Method: r.Method, URI: r.URI, Username: with.Login, A1: with.PasswordHash})
	f.must(err)
	r.Authorization = []string{response.String()}
	verdict, err := node.Verify(f.Context(), r, f.store)
	f.must(err)
	return verdict.Outcome
}

func TestSignOutsOfASIPUserAreSeparateAndBounded(t *testing.T) {
	f := newFixture(t, false)
	b := f.signInBob()
	first := b.phone()
	var ended []func() screening.Outcome
	for i := range 40 {
		b.is(http.StatusOK, http.MethodPost, rest.Prefix+"/session/sip-user", bobsLogin)
		ended = append(ended, b.phone())
		b.is(http.StatusNoContent, http.MethodDelete, rest.Prefix+"/session", "")
		if i == 0 && first() != screening.Accepted {
			t.Error("signing out has ended another browser's session")
		}
		f.clock.Advance(time.Second)
	}
	if i := slices.IndexFunc(ended, func(try func() screening.Outcome) bool { return try() != screening.Void }); i >= 0 {
		t.Errorf("phone %d outlives its session", i)
	}
	if n := len(f.config.OfficeState.Records("sign-out")); n >= len(ended) {
		t.Errorf("%d records", n)
	}
}

func TestSoftphoneOpensASessionWithItsHash(t *testing.T) {
	f := newFixture(t, false)
	f.signInBob()
	const path, login = rest.Prefix + "/session/sip-user", `{"username":"bob","passwordHash":%q,"temporary":true}`
	b := &tab{f: f}
	b.is(http.StatusUnprocessableEntity, http.MethodPost, path, fmt.Sprintf(login, ""))
	b.is(http.StatusUnauthorized, http.MethodPost, path, fmt.Sprintf(login, "0123"))
	hash, _ := screening.HA1("bob", f.config.Realm, "long enough")
	b.is(http.StatusOK, http.MethodPost, path, fmt.Sprintf(login, hash))
	if age := b.cookies[0].MaxAge; age != 0 {
		t.Errorf("the cookie lasts %d s", age)
	}
	f.delivering()
	if trail := fmt.Sprintf("%+v", f.trail("operator", "operation=sign-in-sip-user")); strings.Contains(trail, hash) {
		t.Error(trail)
	}
	f.answers(http.StatusNotFound, "customer", http.MethodGet, "/session/phone", "")
}

func TestAMembersPhoneEndsWithItsSession(t *testing.T) {
	f := newFixture(t, false)
	f.signInBob()
	for name, end := range map[string]struct{ method, body string }{
		"signout":  {},
		"password": {http.MethodPatch, `{"password":"another staple battery"}`},
		"unlinked": {http.MethodPatch, `{"sipUser":""}`},
		"removed":  {http.MethodDelete, ""},
	} {
		login := fmt.Sprintf(`"email":"%s@example.com","password":"purple staple battery"`, name)
		_, text := f.ask("customer", http.MethodPost, rest.Prefix+"/people", `{"role":"member","sipUser":"bob",`+login+`}`)
		var p v1.Person
		f.must(json.Unmarshal([]byte(text), &p))
		b, path := &tab{f: f}, rest.Prefix+"/people/"+p.ID
		b.is(http.StatusOK, http.MethodPost, rest.Prefix+"/session", "{"+login+"}")
		phone := b.phone()
		if end.method == "" {
			b.is(http.StatusNoContent, http.MethodDelete, rest.Prefix+"/session", "")
		} else {
			f.ask("operator", end.method, path, end.body)
		}
		if got := phone(); got != screening.Void {
			t.Errorf("%s: the phone's ticket is %s", name, got)
		}
		f.ask("operator", http.MethodDelete, path, "")
	}
}
