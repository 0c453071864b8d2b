package mail

import (
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/testenv/smtp"
)

func mailer(t *testing.T, at *smtp.Server, clock clockwork.Clock) *Mailer {
	m, err := New(Config{Server: at.Address, From: "Büro Nord <conferences@example.com>"}, clock, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// run runs the mailer until the test ends.
func run(t *testing.T, m *Mailer) {
	done := make(chan error, 1)
	go func() { done <- m.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// Users' text arrives unchanged, and cannot inject a header.
func TestEmailsArriveAsWritten(t *testing.T) {
	server := smtp.New(t)
	server.Start(t)
	m := mailer(t, server, clockwork.NewRealClock())
	run(t, m)
	const text = "Grüße aus München!\n.\n<b>1 & 2</b> " + "https://example.com/?a=b&c=ä\n"
	if err := m.Send("Ann <ann@example.com>", "Einladung: Größe\r\nBcc: eve@example.com", text, Attachment{"Jour fixe.ics", "text/calendar; charset=utf-8; method=REQUEST", []byte("BEGIN:VCALENDAR\r\n")}); err != nil {
		t.Fatal(err)
	}
	got := server.Emails(t, 1)[0]
	subject, err := new(mime.WordDecoder).DecodeHeader(got.Header.Get("Subject"))
	if err != nil || subject != "Einladung: Größe Bcc: eve@example.com" || got.Header.Get("Bcc") != "" || got.Header.Get("X-RcptTo") != "ann@example.com" {
		t.Errorf("%v %q\n%v", err, subject, got.Header)
	}
	kind, parameters, err := mime.ParseMediaType(got.Header.Get("Content-Type"))
	if err != nil || kind != "multipart/mixed" {
		t.Fatalf("%v %s", err, kind)
	}
	parts := multipart.NewReader(got.Body, parameters["boundary"])
	first, err := parts.NextPart() // which decodes it
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(first)
	if strings.ReplaceAll(string(body), "\r\n", "\n") != text {
		t.Errorf("%v %q", err, body)
	}
	second, err := parts.NextPart()
	if err != nil || second.FileName() != "Jour fixe.ics" || !strings.HasPrefix(second.Header.Get("Content-Type"), "text/calendar") {
		t.Errorf("%v %v", err, second.Header)
	}
}

// An e-mail waits for an unavailable server, and is sent once.
func TestEmailsAreRetried(t *testing.T) {
	server := smtp.New(t)
	clock := clockwork.NewFakeClock()
	m := mailer(t, server, clock)
	if err := m.Send("ann@example.com", "Hello", "Hello"); err != nil {
		t.Fatal(err)
	}
	run(t, m)
	if err := clock.BlockUntilContext(t.Context(), 1); err != nil { // until it has been tried
		t.Fatal(err)
	}
	server.Start(t)
	clock.Advance(firstPause)
	got := server.Emails(t, 1)
	body, err := io.ReadAll(quotedprintable.NewReader(got[0].Body))
	if err != nil || strings.TrimSpace(string(body)) != "Hello" {
		t.Errorf("%v %q", err, body)
	}
}

func TestWhatIsNotTaken(t *testing.T) {
	clock := clockwork.NewFakeClockAt(time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC))
	none, err := New(Config{}, clock, hclog.NewNullLogger())
	if err != nil || none.Sends() || !errors.Is(none.Send("ann@example.com", "", ""), ErrNoServer) {
		t.Errorf("without a server: %v", err)
	}
	for _, c := range []Config{{Server: "mail.example.com", From: "a@example.com"}, {Server: "mail.example.com:smtp", From: "a@example.com"}, {Server: "mail.example.com:25"}} {
		if _, err := New(c, clock, hclog.NewNullLogger()); err == nil {
			t.Errorf("%+v is taken", c)
		}
	}
	m, err := New(Config{Server: "mail.example.com:587", From: "a@example.com"}, clock, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	for _, to := range []string{"", "ann", "ann@example.com, bob@example.com", "ann@example.com\r\nBcc: eve@example.com"} {
		if err := m.Send(to, "", ""); err == nil {
			t.Errorf("a letter to %q is taken", to)
		}
	}
	for range operatorSlots {
		if err := m.Send("ann@example.com", "", ""); err != nil {
			t.Fatal(err)
		}
	}
	if err := m.Send("ann@example.com", "", ""); !errors.Is(err, ErrFull) {
		t.Errorf("one too many: %v", err)
	}
}

// Send queues an e-mail from the operator to one address.
func (m *Mailer) Send(to, subject, text string, attachments ...Attachment) error {
	return m.SendAs(Sender{}, Message{subject, text, attachments}, to)
}
