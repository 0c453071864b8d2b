package mail

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

func TestEmergencyNoticesGoToFewAddresses(t *testing.T) {
	clock := clockwork.NewFakeClock()
	m, err := New(Config{Server: "127.0.0.1:25", From: "a@example.com", PerDay: 1}, clock, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	expect := func(customer store.CustomerID, person int, want error) {
		t.Helper()
		err := m.SendAs(Sender{Customer: customer, Emergency: true}, Message{}, fmt.Sprintf("p%d@example.com", person))
		if !errors.Is(err, want) {
			t.Fatalf("a notice of customer %s to person %d: %v, want %v", customer, person, err, want)
		}
	}
	for person := range maxAlerted {
		expect("a", person, nil)
	}
	for range alertSlotsEach { // these must not keep their room in the queue
		expect("a", maxAlerted, ErrQuota)
	}
	expect("a", 0, nil)
	expect("b", maxAlerted, nil)
	clock.Advance(day)
	expect("a", maxAlerted, nil)
}

func TestEmergencyNoticesCannotFloodAnAddress(t *testing.T) {
	limits, now := newAlertLimits(), time.Unix(0, 0)
	sent := 0
	for range 2 * alertBurst {
		if limits.take("a", "ann@example.com", now) == nil {
			sent++
		}
	}
	if sent != alertBurst {
		t.Errorf("the address gets %d notices at once, want %d", sent, alertBurst)
	}
	if err := limits.take("b", "ann@example.com", now); err != nil {
		t.Errorf("another customer's notice to the address: %v, want it sent", err)
	}
	if err := limits.take("a", "ann@example.com", now.Add(alertInterval)); err != nil {
		t.Errorf("a later notice: %v, want it sent", err)
	}
}
