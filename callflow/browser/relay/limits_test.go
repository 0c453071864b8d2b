package relay

import (
	"crypto/rand"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
)

// reaches has a session answer a page's check. It reports whether the page gets the answer, or else loses its connection.
func (b *bench) reaches(page browser, session string) bool {
	check, answer := checkOf(session)
	b.send(page, check, b.media.LocalAddr())
	b.send(b.media, answer, b.expect(b.media, check))
	answered := make(chan bool, 2) // both goroutines end with the bench
	go func() { page.ended(); answered <- false }()
	go func() { _, _, err := page.ReadFrom(make([]byte, 1500)); answered <- err == nil }()
	return <-answered
}

func TestFreshCredentialsGiveACallNoMoreConnections(t *testing.T) {
	b := newBench(t)
	for i := range maxPerCaller + 1 {
		if got := b.reaches(b.admitted(rand.Text()), "greedy"); got != (i < maxPerCaller) {
			t.Fatalf("connection %d is served: %v", i+1, got)
		}
	}
	other := b.admitted("ben")
	if !b.reaches(other, "other") || !b.reaches(other, "restarted") {
		t.Fatal("another call at the same port is refused")
	}
	if b.reaches(other, "greedy") || b.server.Connections() != maxPerCaller {
		t.Errorf("the call took over another's connection: %d are counted", b.server.Connections())
	}
}

func TestManyCallsLeaveConnectionsToOthers(t *testing.T) {
	l := newLimits()
	call := func(from string, connections int) (served int) {
		session := iceSession(rand.Text())
		for range connections {
			if _, err := l.admit(turn.User{Customer: "acme", Caller: rand.Text()}, netip.MustParseAddr(from), session); err == nil {
				served++
			}
		}
		return served
	}
	for range 100 {
		call("2001:db8::1", maxPerCaller)
	}
	for i := range 200 {
		if served := call("2001:db8::1", 4); served != 4 {
			t.Fatalf("colleague %d of a greedy guest has %d connections", i, served)
		}
	}
	for i := range maxPerCustomer {
		call(fmt.Sprintf("2001:db8::%x", i), 4)
	}
	if served := call("192.0.2.1", 4); served != 4 || l.customers.Used() != maxPerNetwork+4 {
		t.Errorf("a guest of another network has %d of %d connections", served, l.customers.Used())
	}
}

func TestAnAnswerCountsForTheSessionThatGaveIt(t *testing.T) {
	var r recentChecks
	now := time.Unix(0, 0)
	check, answer := checkOf("real")
	forged, _ := checkOf("fake")
	copy(forged, check[:stunHeader])
	for range 2 {
		if !r.add(check, now) || r.add(forged, now) {
			t.Fatal("a check must be repeatable, but only for its own session")
		}
	}
	for range 2 * maxChecks {
		flood, _ := checkOf("fake")
		r.add(flood, now)
	}
	if session, _ := r.answeredBy(answer); session != "real" || len(r.sent) != maxChecks {
		t.Errorf("after a flood, the answer is of %q, and %d checks are remembered", session, len(r.sent))
	}
	if !r.add(check, now.Add(2*checkLifetime)) {
		t.Error("old checks are not forgotten")
	}
}
