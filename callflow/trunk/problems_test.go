package trunk

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func deskOf(c store.Carrier) (*CarrierHealth, *clockwork.FakeClock) {
	clock := clockwork.NewFakeClock()
	d := NewCarrierHealth(nil, working{"sip:a;transport=udp": true}, func() (int, int) { return 0, 1 }, clock, hclog.NewNullLogger())
	d.latest.Store(&known{carriers: []store.Carrier{c}})
	return d, clock
}

func wantProblems(t *testing.T, d *CarrierHealth, when string, want ...string) {
	t.Helper()
	var got []string
	for _, p := range d.Problems() {
		got = append(got, fmt.Sprintf("%s %s: %s", p.Carrier, p.Cause, p.Detail))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: the problems are %q, want %q", when, got, want)
	}
}

func TestCarrierIsReachedOnlyAfterASuccess(t *testing.T) {
	a := carriers("a")[0].Carrier
	d, _ := deskOf(a)
	check := func(when string, want bool) {
		t.Helper()
		if got := d.Condition(a).Reached; got != want {
			t.Errorf("%s: reached is %v, want %v", when, got, want)
		}
	}
	check("before any call", false)
	d.note(a, Try{Outcome: Failed, Status: 403})
	check("after a rejection", false)
	d.note(a, Try{Outcome: Answered})
	check("after an answer", true)
	d, _ = deskOf(a)
	d.probe(t.Context(), a)
	check("after a probe", true)
	a.Address = "192.0.2.2"
	check("at a new address", false)
}

func TestProblemsOfCalls(t *testing.T) {
	a := carriers("a")[0].Carrier
	d, clock := deskOf(a)
	for range downAfter {
		d.note(a, Try{Outcome: Failed, Reason: "bad certificate"})
		wantProblems(t, d, "after a call without a response", "a down: bad certificate")
	}
	d.probe(t.Context(), a)
	wantProblems(t, d, "after a probe")

	rejected := Try{Outcome: Failed, Status: 403, Reason: "Forbidden"}
	for range downAfter {
		wantProblems(t, d, "after a few rejections")
		d.note(a, rejected)
	}
	d.probe(t.Context(), a)
	wantProblems(t, d, "a probe does not test the password", "a rejecting: 403 Forbidden")
	clock.Advance(rejectionsKept)
	wantProblems(t, d, "long after the last call")
	d.note(a, rejected)
	wantProblems(t, d, "after another rejection", "a rejecting: 403 Forbidden")
	d.note(a, Try{Outcome: Answered})
	wantProblems(t, d, "after an answer")

	d.note(a, Try{Outcome: Failed})
	a.Off = true
	d.latest.Store(&known{carriers: []store.Carrier{a}})
	wantProblems(t, d, "when it is disabled")
}

func TestProblemsOfRegistrations(t *testing.T) {
	a := carriers("a")[0].Carrier
	d, clock := deskOf(a)
	d.noteRegistration(a, time.Minute, nil)
	d.noteRegistration(a, 0, signaling.ErrTimeout)
	wantProblems(t, d, "while the last registration holds")
	clock.Advance(time.Minute)
	d.note(a, Try{Outcome: Answered})
	wantProblems(t, d, "when it has expired", "a unregistered: "+signaling.ErrTimeout.Error())
	if d.Condition(a).Problem == "" {
		t.Error("a call has cleared the error of the registration")
	}
	d.noteRegistration(a, time.Minute, nil)
	wantProblems(t, d, "after a registration")
}

// idleRegistrations are never sent.
type idleRegistrations struct{ working }

func (idleRegistrations) Registration(signaling.DialRequest) *signaling.Registration {
	return &signaling.Registration{}
}

func TestRefusedCredentialsAreRetriedWithBackoff(t *testing.T) {
	for status, want := range map[int][]int{403: {10, 20, 40, 80, 160, 300, 300}, 503: {10, 10, 10, 10}} {
		a := carriers("a")[0].Carrier
		a.Registers, a.Username = true, "c1234"
		d, clock := deskOf(a)
		d.sip = idleRegistrations{}
		d.due(a)
		pauses := make([]int, len(want))
		for i := range pauses {
			d.noteRegistration(a, 0, fmt.Errorf("register: %w", &signaling.StatusError{Status: status}))
			for ; len(d.due(a)) == 0; pauses[i]++ {
				clock.Advance(time.Second)
			}
		}
		if !slices.Equal(pauses, want) {
			t.Errorf("%d: the pauses are %v s, want %v", status, pauses, want)
		}
		a.Password = "corrected"
		if len(d.due(a)) != 1 {
			t.Errorf("%d: a new password is not tried at once", status)
		}
	}
}
