package callflow

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
)

// guessing is a front with a room.
type guessing struct{ *front }

const rightCode, wrongCode = "123456", "111111"

func newGuessing(t *testing.T) guessing {
	f := guessing{newFront(t)}
	f.endpoint.Trust([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}) // no limit on calls
	account := f.account()
	for _, name := range []string{"alice", "bob"} {
		f.user(name, account)
	}
	_, err := f.store.CreateRoom(t.Context(), store.Room{ID: store.NewRoomID(), CustomerID: account.CustomerID, AccountID: account.ID, Name: "room", CodeSpace: "x",
		GuestCode: rightCode, HomeSite: "here", GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone,
		CreatedAt: account.CreatedAt, UpdatedAt: account.CreatedAt}, 6)
	f.must(err)
	return f
}

// keysIn calls, enters a code, and reports whether it led to the room.
func (f guessing) keysIn(code string, r signaling.DialRequest) bool {
	f.Helper()
	status, c := f.dial("18665552637", r)
	if status != 480 {
		f.Fatalf("not admitted: %d", status)
	}
	_, found, err := f.engine.Codes.Find(c, "x", code, "")
	f.must(err)
	return found
}

// tries returns the number of wrong codes, up to most, after which the right one is refused. Each attempt is a new call.
func (f guessing) tries(most int, call func(i int) signaling.DialRequest) int {
	f.Helper()
	for i := range most {
		f.keysIn(wrongCode, call(i))
		if !f.keysIn(rightCode, call(i)) {
			return i + 1
		}
		f.keysIn(wrongCode, call(i)) // a right code cancels one wrong code
	}
	return most
}

func says(user, asserted string) signaling.DialRequest {
	r := signaling.DialRequest{From: signaling.Party{User: user}}
	if asserted != "" {
		r.Headers = []signaling.Header{{Name: "P-Asserted-Identity", Value: "<" + asserted + ">"}}
	}
	return r
}

// One of a gateway's 1,000 callers guesses codes. It cannot pose as another caller, and the others can join.
func TestGuesserBehindAGateway(t *testing.T) {
	f := newGuessing(t)
	f.rule(1, "127.0.0.0/8", "", store.RuleTrust)
	forms := []string{"tel:+4989123456", "sip:4989123456@gateway", "tel:+49-89-123456", "sip:%2B4989123456;cpc=ordinary@gateway"}
	if n := f.tries(20, func(i int) signaling.DialRequest { return says(fmt.Sprint(5550000+i), forms[i%len(forms)]) }); n != 7 {
		t.Errorf("the guesser had %d tries", n)
	}
	for i := range 999 {
		if !f.keysIn(rightCode, says("gateway", fmt.Sprintf("tel:+49891%05d", i))) {
			t.Fatalf("caller %d does not get in", i)
		}
	}
}

// An authenticated caller is counted as its user, whatever identity it claims.
func TestGuesserWithAPassword(t *testing.T) {
	f := newGuessing(t)
	f.rule(1, "", "", store.RuleDigest)
	as := func(user string, i int) signaling.DialRequest {
		r := says(fmt.Sprint(5550000+i), fmt.Sprint("tel:+49891", i))
		r.Credentials = &signaling.Credentials{Username: user, Password: "secret"}
		return r
	}
	if n := f.tries(20, func(i int) signaling.DialRequest { return as("alice", i) }); n != 7 {
		t.Errorf("the guesser had %d tries", n)
	}
	if !f.keysIn(rightCode, as("bob", 0)) {
		t.Error("another user does not get in")
	}
}

// Without authentication, callers are counted by network, whatever identity they claim.
func TestUnauthenticatedGuesser(t *testing.T) {
	f := newGuessing(t)
	f.rule(1, "0.0.0.0/0", "", store.RuleTrust)
	if n := f.tries(20, func(int) signaling.DialRequest { return says("5550000", "") }); n != 7 {
		t.Errorf("with one number: %d tries", n)
	}
	if !f.keysIn(rightCode, says("5550001", "")) {
		t.Error("another caller does not get in")
	}
	if n := f.tries(100, func(i int) signaling.DialRequest { return says(fmt.Sprint(5560000+i), fmt.Sprint("tel:+49891", i)) }); n < 7 || n > 50 {
		t.Errorf("with a new number each time: %d tries", n)
	}
}

// A locked-out guesser learns only that its passwords are wrong, and nobody else is locked out.
func TestGuesserOfPasswords(t *testing.T) {
	f := newGuessing(t)
	f.rule(1, "", "", store.RuleDigest)
	login := func(user, password string) int {
		_, _, err := f.endpoint.Dial(t.Context(), signaling.DialRequest{Target: "sip:18665552637@" + f.address,
			Credentials: &signaling.Credentials{Username: user, Password: password}}, nobodysCall{})
		var refused *signaling.StatusError
		if !errors.As(err, &refused) {
			t.Fatal(err)
		}
		if refused.Status != 401 {
			<-f.calls
		}
		return refused.Status
	}
	if got := login("alice", "secret"); got != 480 {
		t.Fatalf("the right password: %d", got)
	}
	for i := range 10 {
		if got := login("alice", fmt.Sprint("guess", i)); got != 401 {
			t.Errorf("guess %d: %d", i, got)
		}
	}
	if got := login("alice", "secret"); got != 401 {
		t.Errorf("the right password after ten wrong ones: %d", got)
	}
	if got := login("bob", "secret"); got != 480 {
		t.Errorf("another user: %d", got)
	}
	// Sent twice, right credentials are stale, and wrong ones are not.
	challenge, err := digest.ParseChallenge(f.invite(""))
	f.must(err)
	for _, password := range []string{"secret", "wrong"} {
		given, err := digest.Digest(challenge, digest.Options{Method: "INVITE", URI: "sip:18665552637@" + f.address, Username: "alice", Password: password, Count: len(password)})
		f.must(err)
		for range 2 {
			if again, err := digest.ParseChallenge(f.invite("Authorization: " + given.String() + "\r\n")); err != nil || again.Stale {
				t.Errorf("the password %q: %+v %v", password, again, err)
			}
		}
	}
}

// Callers with the right code can join while a guesser keeps changing its number.
func TestCallersGetInWhileSomebodyGuesses(t *testing.T) {
	p := newPair(t, 10*money.Unit)
	node := p.nodes["b"]
	for i := range 200 {
		node.engine.Codes.Guard.Judge(screening.ByNumber(telephone.Country{}.Read(fmt.Sprint(4989100000+i))).At("x"), false)
	}
	phone := p.dial(t.Context(), 1, "b", baresip.Options{})
	p.eventually("the caller is in", func() bool { return node.host.Load().Seats == 1 })
	p.must(phone.Hangup(t.Context()))
	p.nothingLeft()
}

// invite sends an INVITE with an additional raw header, and returns the challenge.
func (f guessing) invite(header string) string {
	f.Helper()
	conn, err := net.Dial("udp", f.address)
	f.must(err)
	defer conn.Close()
	f.must(conn.SetDeadline(time.Now().Add(time.Minute)))
	uri, id := "sip:18665552637@"+f.address, string(store.NewCallID())
	send := func(method, header string) {
		_, err := fmt.Fprintf(conn, "%s %s SIP/2.0\r\nVia: SIP/2.0/UDP %s;branch=z9hG4bK%s\r\nMax-Forwards: 70\r\nFrom: <sip:x@test>;tag=1\r\nTo: <%s>\r\n"+
			"Call-ID: %s\r\nCSeq: 1 %s\r\nContact: <sip:x@%s>\r\n%sContent-Length: 0\r\n\r\n", method, uri, conn.LocalAddr(), id, uri, id, method, conn.LocalAddr(), header)
		f.must(err)
	}
	send("INVITE", header)
	buffer := make([]byte, 4096)
	for {
		n, err := conn.Read(buffer)
		f.must(err)
		for line := range strings.Lines(string(buffer[:n])) {
			if challenge, found := strings.CutPrefix(line, "WWW-Authenticate: "); found {
				send("ACK", "")
				return strings.TrimSpace(challenge)
			}
		}
	}
}
