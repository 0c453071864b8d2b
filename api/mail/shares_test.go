package mail

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/smtp"
)

// While the mail server is down, one customer takes neither the others' room nor their turn.
func TestACustomerHasAShareOfTheQueue(t *testing.T) {
	m := mailer(t, smtp.New(t), clockwork.NewFakeClock())
	a, b, forgotten := Sender{Customer: "a"}, Sender{Customer: "b"}, Sender{Customer: "a", SignIn: true}
	many := slices.Repeat([]string{"ann@example.com"}, slotsEach-1)
	if err := m.SendAs(a, Message{}, many...); err != nil {
		t.Fatal(err)
	}
	if err := m.SendAs(a, Message{}, many[:2]...); !errors.Is(err, ErrQuota) || m.Stats() != (Stats{Waiting: len(many), Refused: 2}) {
		t.Errorf("beyond its share, a gets %v; %+v", err, m.Stats())
	}
	if err := m.SendAs(a, Message{Attachments: []Attachment{{Content: make([]byte, slotSize)}}}, many[0]); !errors.Is(err, ErrQuota) {
		t.Errorf("for a large e-mail, a gets %v", err)
	}
	if err := errors.Join(m.SendAs(a, Message{}, many[0]), m.SendAs(b, Message{}, many[0])); err != nil {
		t.Fatal(err)
	}
	for i := 0; m.SendAs(Sender{Customer: store.CustomerID(rune('c' + i))}, Message{}, many...) == nil; i++ {
	}
	if err := m.SendAs(forgotten, Message{}, many[0]); err != nil {
		t.Errorf("with a full queue, sign-in mail gets %v", err)
	}
	for _, want := range []Sender{forgotten, a, b} {
		l := m.next()
		if l.sender != want {
			t.Errorf("it is the turn of %+v, want %+v", l.sender, want)
		}
		m.settle(l, nil)
	}
	if err := m.Check(a); err != nil {
		t.Errorf("after one was sent, a gets %v", err)
	}
}

func TestDailyQuota(t *testing.T) {
	s, now := newShares(24), time.Now()
	takes := func(sender Sender, n int) bool {
		_, err := s.take(sender, make([]string, n), 0, now)
		return err == nil
	}
	a := Sender{Customer: "a"}
	if takes(a, 25) || !takes(a, 24) || takes(a, 1) {
		t.Error("a's quota is not 24")
	}
	if !takes(Sender{Customer: "b"}, 24) || !takes(Sender{Customer: "a", SignIn: true}, 1) || !takes(Sender{}, 100) {
		t.Error("a's quota counts for others")
	}
	now = now.Add(61 * time.Minute)
	if !takes(a, 1) || takes(a, 1) {
		t.Error("an hour does not bring a one more")
	}
}

func TestEmergencyMailHasNoQuotaAndGoesFirst(t *testing.T) {
	m, err := New(Config{Server: "127.0.0.1:25", From: "a@example.com", PerDay: 1}, clockwork.NewFakeClock(), hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	alert := Sender{Customer: "a", Emergency: true}
	for _, sender := range []Sender{{Customer: "a"}, {Customer: "a", SignIn: true}, alert, alert} {
		if err := m.SendAs(sender, Message{}, "ann@example.com"); err != nil {
			t.Errorf("%+v gets %v, want its e-mail queued", sender, err)
		}
	}
	if first := m.next().sender; first != alert {
		t.Errorf("it is the turn of %+v, want %+v", first, alert)
	}
}
