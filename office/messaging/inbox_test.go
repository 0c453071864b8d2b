package messaging

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

var bob = store.SIPUser{ID: "id of bob", Username: "bob"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openState(t *testing.T, file string, clock clockwork.Clock) *officestate.State {
	t.Helper()
	state, err := officestate.Open(officestate.Config{File: file, Clock: clock, Logger: hclog.NewNullLogger()})
	must(t, err)
	return state
}

// largest returns a message with the longest fields, in characters that JSON escapes.
func largest(date time.Time) message {
	body := signaling.NewBody(textType+";charset="+strings.Repeat("c", 40), []byte(strings.Repeat("<", MaxBody)))
	name := strings.Repeat("&", 128)
	return message{content: content{body, strings.Repeat("i", 128)}, From: name, To: name, FromName: name[:store.MaxDisplayName], Date: date}
}

func TestStoredMessagesSurviveARestartUntilTheyExpire(t *testing.T) {
	clock, file := clockwork.NewFakeClockAt(time.Now()), filepath.Join(t.TempDir(), "office.db")
	state := openState(t, file, clock)
	in := newInboxes(state)
	for _, text := range []string{"one", "two", "three"} {
		clock.Advance(time.Hour)
		must(t, in.add("acme", bob, message{content: content{Body: signaling.NewBody(textType, []byte(text))}, To: "bob", Date: clock.Now()}))
	}
	must(t, in.markDelivered(in.waiting("acme", bob)[0]))
	used := in.used("acme")
	must(t, state.Close())

	state = openState(t, file, clock)
	defer func() { must(t, state.Close()) }()
	if in = newInboxes(state); in.used("acme") != used {
		t.Errorf("%d bytes are used, and %d before the restart", in.used("acme"), used)
	}
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{0, "twothree"}, {Retention - time.Hour, "three"}, {time.Hour, ""}} {
		clock.Advance(step.after)
		got := ""
		for _, e := range in.waiting("acme", bob) {
			got += string(e.Value.Body.Data)
		}
		if got != step.want {
			t.Errorf("%q wait, want %q", got, step.want)
		}
	}
}

func TestLimitsOfAUserAndOfACustomer(t *testing.T) {
	clock := clockwork.NewFakeClock()
	in, m := newInboxes(openState(t, "", clock)), largest(clock.Now())
	for range MaxWaiting {
		must(t, in.add("acme", bob, m))
	}
	if err := in.add("acme", bob, m); !errors.Is(err, errInboxFull) {
		t.Errorf("one message too many gives %v", err)
	}
	must(t, in.markDelivered(in.waiting("acme", bob)[0]))
	must(t, in.add("acme", bob, m))

	var err error
	for i := 0; err == nil; i++ {
		err = in.add("acme", store.SIPUser{Username: fmt.Sprint(i)}, m)
	}
	if !errors.Is(err, errCustomerFull) {
		t.Errorf("too many bytes give %v", err)
	}
	must(t, in.add("other", bob, m))
}

func TestAFullInboxTakesEmergencyNoticesFirst(t *testing.T) {
	clock := clockwork.NewFakeClockAt(time.Now())
	state := openState(t, "", clock)
	defer func() { must(t, state.Close()) }()
	in := newInboxes(state)
	for range MaxWaiting {
		must(t, in.add("acme", bob, message{To: "bob", Date: clock.Now()}))
	}
	for i := range MaxWaiting + 1 {
		clock.Advance(time.Second)
		must(t, in.addAlert("acme", bob, message{From: fmt.Sprint(i), To: "bob", Date: clock.Now(), Emergency: true}))
	}
	if waiting := in.waiting("acme", bob); len(waiting) != 2*MaxWaiting || waiting[0].Value.From != "1" {
		t.Errorf("%d messages wait, the first is %+v; want %d, and first the second notice", len(waiting), waiting[0].Value, 2*MaxWaiting)
	}
}
