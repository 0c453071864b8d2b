package radius

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/testenv/freeradius"
)

// These tests talk to a real FreeRADIUS.

const users = `
conf1234	Cleartext-Password := "1234"
	h323-credit-time = "h323-credit-time=600", h323-credit-amount = "h323-credit-amount=12.50",
	h323-currency = "h323-currency=EUR", Session-Timeout = 900, Acct-Interim-Interval = 60,
	Class = 0x616263, Reply-Message = "Welcome"
poor	Auth-Type := Reject
	h323-return-code = "h323-return-code=4", Reply-Message = "Please top up"
DEFAULT	Service-Type == Call-Check, Auth-Type := Accept
`

// testSends is how often a request is sent in tests that need the answer: for half a minute.
const testSends = 8

// asks is for some servers that are quick, or dead.
func asks(s ...*freeradius.Server) Config {
	c := Config{FirstWait: 200 * time.Millisecond, Rest: time.Second}
	for _, s := range s {
		c.Authentication = append(c.Authentication, servers(s.Authentication)...)
		c.Accounting = append(c.Accounting, servers(s.Accounting)...)
	}
	return c
}

func TestServerGrantsTime(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	for _, chap := range []bool{false, true} {
		c := asks(server)
		c.CHAP, c.Sends = chap, testSends
		client, _ := running(t, c)
		g, err := client.Authorize(t.Context(), Request{User: "conf1234", Password: "1234", Stay: store.NewParticipantID()})
		if err != nil {
			t.Fatalf("CHAP %v: %v", chap, err)
		}
		if got, want := fmt.Sprint(g), fmt.Sprint(Grant{10 * time.Minute, "12.50", "EUR", "Welcome", time.Minute, [][]byte{[]byte("abc")}}); got != want {
			t.Errorf("CHAP %v: granted %s, want %s", chap, got, want)
		}
		if _, err := client.Authorize(t.Context(), Request{User: "conf1234", Password: "4321", Stay: store.NewParticipantID()}); !errors.Is(err, ErrRefused) {
			t.Errorf("CHAP %v: a wrong password: %v", chap, err)
		}
		g, err = client.Authorize(t.Context(), Request{Caller: "4930111", Called: "4930222", Call: store.NewCallID()})
		if err != nil || g.MaxDuration != Unlimited {
			t.Errorf("CHAP %v: a caller: %v, %v", chap, g, err)
		}
	}
}

func TestServerRefusesWithReason(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	c := asks(server)
	c.Sends = testSends
	client, _ := running(t, c)
	_, err := client.Authorize(t.Context(), Request{User: "poor", Stay: store.NewParticipantID()})
	var refusal *Refusal
	if !errors.As(err, &refusal) || *refusal != (Refusal{4, "Please top up"}) {
		t.Fatalf("got %v", err)
	}
	if !errors.Is(err, ErrRefused) || !errors.Is(err, store.ErrInsufficientFunds) {
		t.Errorf("%v is not known as a lack of money", err)
	}
}

func TestWrongSecret(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: "another", Users: users})
	c := asks(server)
	c.Sends = 1
	client, _ := running(t, c)
	_, err := client.Authorize(t.Context(), Request{User: "conf1234", Password: "1234"})
	if !errors.Is(err, ErrNoAnswer) || strings.Contains(err.Error(), secret) || strings.Contains(err.Error(), "1234") {
		t.Errorf("got %v", err)
	}
}

func TestAnswerMustBeSigned(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users, Unsigned: true})
	c := asks(server)
	client, _ := running(t, c)
	request := Request{User: "conf1234", Password: "1234"}
	for seen := false; !seen; { // the answer may come too late to be looked at
		_, err := client.Authorize(t.Context(), request)
		if !errors.Is(err, ErrNoAnswer) {
			t.Fatalf("an answer without a signature: %v", err)
		}
		seen = errors.Is(err, errUnsigned)
	}
	c.Authentication[0].Unsigned, c.Sends = true, testSends
	client, _ = running(t, c)
	if _, err := client.Authorize(t.Context(), request); err != nil {
		t.Errorf("though it is allowed: %v", err)
	}
}

// More requests than one source port has identifiers for.
func TestManyAtOnce(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	c := asks(server)
	c.Sends, c.Ports = testSends, 2
	client, _ := running(t, c)
	var all sync.WaitGroup
	for range 700 {
		all.Go(func() {
			if _, err := client.Authorize(t.Context(), Request{User: "conf1234", Password: "1234"}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

// recorded waits until the server has Stops of so many sessions, and returns all records.
func recorded(t *testing.T, stops int, of ...*freeradius.Server) (all []freeradius.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		all = nil
		seen := map[string]bool{}
		for _, s := range of {
			for _, r := range s.Records(t) {
				all = append(all, r)
				if r.Get("Acct-Status-Type") == "Stop" {
					seen[r.Get("Acct-Session-Id")] = true
				}
			}
		}
		if len(seen) >= stops {
			return all
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("%d of %d sessions have ended at the server", len(seen), stops)
		}
	}
}

func TestServerRecordsStay(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	client, _ := running(t, asks(server))
	s := stay("0193d4a0-0000-7000-8000-00000000000a")
	s.Class = [][]byte{[]byte("abc")}
	for _, tell := range []func(Session) error{client.Start, client.Update, client.Stop} {
		if err := tell(s); err != nil {
			t.Fatal(err)
		}
	}
	list := recorded(t, 1, server)
	if first, last := list[0].Get("Acct-Status-Type"), list[len(list)-1].Get("Acct-Status-Type"); first != "Start" || last != "Stop" {
		t.Errorf("the first record is %s, the last %s", first, last)
	}
	stop := list[len(list)-1]
	for name, want := range map[string]string{
		"User-Name": "conf1234", "Acct-Session-Id": string(s.Stay.ID), "Acct-Multi-Session-Id": string(s.Stay.CallID),
		"Calling-Station-Id": "4930111", "Called-Station-Id": "4930222", "NAS-Identifier": "conclave.test",
		"Acct-Session-Time": "600", "Acct-Terminate-Cause": "User-Request", "Event-Timestamp": "Dec 17 2026 12:10:00 UTC",
		"Class": "0x616263", "NAS-Port-Type": "Virtual", "Service-Type": "Login-User",
		"h323-conf-id": "0193D4A0 00007000 80000000 0000000A", "h323-incoming-conf-id": "0193D4A0 00007000 80000000 0000000C",
		"h323-call-origin": "answer", "h323-call-type": "VoIP", "h323-gw-id": "alpha-1",
		"h323-setup-time": "11:59:40.250 UTC Thu Dec 17 2026", "h323-connect-time": "12:00:00.250 UTC Thu Dec 17 2026",
		"h323-disconnect-time": "12:10:00.250 UTC Thu Dec 17 2026", "h323-disconnect-cause": "10", "h323-voice-quality": "14",
	} {
		if got := stop.Get(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	pairs := strings.Join(stop["Cisco-AVPair"], "\n")
	for _, want := range []string{"conclave-conference-id=conference", "conclave-room-id=room", "conclave-room-name=Board",
		"conclave-account-id=account", "conclave-release-cause=hangup", "conclave-mos=4.00"} {
		if !strings.Contains(pairs, want) {
			t.Errorf("no %s in %q", want, pairs)
		}
	}
	if stop.Get("Acct-Delay-Time") == "" {
		t.Error("no Acct-Delay-Time")
	}
}

// inOrder fails if a stay ended at the server before it began. Records may be there twice.
func inOrder(t *testing.T, list []freeradius.Record) {
	t.Helper()
	started := map[string]bool{}
	for _, r := range list {
		switch id := r.Get("Acct-Session-Id"); r.Get("Acct-Status-Type") {
		case "Start":
			started[id] = true
		case "Stop":
			if !started[id] {
				t.Errorf("%s: Stop before Start", id)
			}
		}
	}
}

func TestNoStopIsLostWithServer(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	client, _ := running(t, asks(server))
	const stays = 300
	var all sync.WaitGroup
	for i := range stays {
		if i == stays/3 {
			recorded(t, 1, server) // it is in the middle of it
			server.Kill()
		}
		all.Go(func() {
			s := stay(store.NewParticipantID())
			if err := errors.Join(client.Start(s), client.Stop(s)); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	server.Start(t)
	list := recorded(t, stays, server)
	inOrder(t, list)
	t.Logf("%d records of %d stays, %d of them repeated", len(list), stays, len(list)-2*stays)
}

func TestNoStopIsLostWithNode(t *testing.T) {
	server := freeradius.Start(t, freeradius.Config{Secret: secret, Users: users})
	server.Kill()
	c := asks(server)
	c.Log = wal.Config{Dir: t.TempDir()}
	first, stop := running(t, c)
	s := stay(store.NewParticipantID())
	s.Stay.EndedAt = time.Now().Add(-time.Hour)
	if err := errors.Join(first.Start(s), first.Stop(s)); err != nil {
		t.Fatal(err)
	}
	stop()
	server.Start(t)
	second, stop := running(t, c)
	list := recorded(t, 1, server)
	inOrder(t, list)
	if delay, err := strconv.Atoi(list[len(list)-1].Get("Acct-Delay-Time")); err != nil || delay < 3600 {
		t.Errorf("a record of an hour ago is said to be %d s old (%v)", delay, err)
	}
	stop() // when the answer has been taken
	if n := second.Stats().Waiting; n != 0 {
		t.Errorf("%d records wait though the server has them", n)
	}
}

func TestNextServerTakesOver(t *testing.T) {
	one := freeradius.Start(t, freeradius.Config{Secret: secret, Users: strings.ReplaceAll(users, "Welcome", "one")})
	two := freeradius.Start(t, freeradius.Config{Secret: secret, Users: strings.ReplaceAll(users, "Welcome", "two")})
	client, _ := running(t, asks(one, two))
	// until asks until a server answers: on a busy machine one may be late.
	until := func(want string) {
		t.Helper()
		for by := ""; by != want; {
			g, err := client.Authorize(t.Context(), Request{User: "conf1234", Password: "1234"})
			if err != nil && !errors.Is(err, ErrNoAnswer) {
				t.Fatal(err)
			}
			by = g.Message
		}
	}
	until("one")
	one.Kill()
	until("two")
	if client.Stats().Resting == 0 {
		t.Error("the dead server does not rest")
	}
	s := stay(store.NewParticipantID())
	if err := errors.Join(client.Start(s), client.Stop(s)); err != nil {
		t.Fatal(err)
	}
	recorded(t, 1, two)
	one.Start(t)
	until("one") // it comes back by itself
}
