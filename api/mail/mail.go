package mail

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	smtp "github.com/wneessen/go-mail"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/refusal"
)

// ErrNoServer means that no mail server is configured.
var ErrNoServer = refusal.Mark(errors.New("no mail server is configured; set mail-server and mail-from"), "", "no-mail")

const (
	keep       = 24 * time.Hour
	firstPause = time.Minute
	maxPause   = time.Hour
	timeout    = 10 * time.Second // of each step
	portSMTPS  = 465              // implicit TLS (RFC 8314)
)

// Config names the SMTP server and the sender.
type Config struct {
	Server   string // HOST:PORT; empty: none
	From     string // such as Conclave <conferences@example.com>
	User     string // empty: no authentication
	Password string
	// Plain disables TLS. A server on this machine is always used without TLS.
	Plain bool
	// PerDay is how many e-mails one customer may send in a day; 0: DefaultPerDay.
	PerDay int
	// Letterhead is called once for each message. It may be nil.
	Letterhead func() Letterhead
}

// Attachment is a file attached to an e-mail.
type Attachment struct {
	Name    string
	Type    string // such as text/calendar; charset=utf-8; method=REQUEST
	Content []byte
}

// Message is an e-mail. Subject and text are plain text, whatever users have written into them.
type Message struct {
	Subject, Text string
	Attachments   []Attachment
}

func (m Message) size() int {
	size := len(m.Subject) + len(m.Text)
	for _, a := range m.Attachments {
		size += len(a.Content)
	}
	return size
}

// Mailer sends e-mails one at a time. Create it with New, and call Run.
type Mailer struct {
	config Config
	from   *mail.Address
	client *smtp.Client // nil: there is no server
	clock  clockwork.Clock
	logger hclog.Logger
	wake   chan struct{}

	mu       sync.Mutex
	waiting  []*email
	shares   shares
	turns    int // attempts so far
	lastTurn map[Sender]int
	stats    Stats
}

// Stats counts e-mails: those that wait now, and the others since the start.
type Stats struct {
	Waiting int
	Sent    int
	Refused int // by a quota, or because the queue was full
	Failed  int // queued, but never delivered
}

type email struct {
	message    *smtp.Msg
	sender     Sender
	release    func() // frees its queue slots
	to         string
	taken, due time.Time
	failures   int
}

// New returns a Mailer, or an error if the configuration is invalid.
func New(c Config, clock clockwork.Clock, logger hclog.Logger) (*Mailer, error) {
	m := &Mailer{config: c, clock: clock, logger: logger, wake: make(chan struct{}, 1), lastTurn: map[Sender]int{},
		shares: newShares(cmp.Or(c.PerDay, DefaultPerDay))}
	if c.Server == "" {
		return m, nil
	}
	host, text, err := net.SplitHostPort(c.Server)
	port, number := strconv.Atoi(text)
	if err != nil || number != nil || host == "" {
		return nil, fmt.Errorf("mail server %q: write HOST:PORT, such as mail.example.com:587", c.Server)
	}
	if m.from, err = mail.ParseAddress(c.From); err != nil {
		return nil, fmt.Errorf("e-mail sender %q: write an address, such as Conclave <conferences@example.com>", c.From)
	}
	options := []smtp.Option{smtp.WithPort(port), smtp.WithTimeout(timeout)}
	switch {
	case c.Plain || local(host):
		options = append(options, smtp.WithTLSPolicy(smtp.NoTLS))
	case port == portSMTPS:
		options = append(options, smtp.WithSSL())
	default:
		options = append(options, smtp.WithTLSPolicy(smtp.TLSMandatory))
	}
	if c.User != "" {
		options = append(options, smtp.WithSMTPAuth(smtp.SMTPAuthAutoDiscover), smtp.WithUsername(c.User), smtp.WithPassword(c.Password))
	}
	if m.client, err = smtp.NewClient(host, options...); err != nil {
		return nil, fmt.Errorf("mail server %q: %w", c.Server, err)
	}
	return m, nil
}

// local reports whether a host is this machine.
func local(host string) bool {
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.IsLoopback() || host == "localhost"
}

// Sends reports whether a server is configured.
func (m *Mailer) Sends() bool { return m != nil && m.client != nil }

// Stats returns the counters.
func (m *Mailer) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	stats := m.stats
	stats.Waiting = len(m.waiting)
	return stats
}

// SendAs queues a message for each address, or for none. A refusal is ErrQuota or ErrFull.
func (m *Mailer) SendAs(sender Sender, message Message, to ...string) error {
	if !m.Sends() {
		return ErrNoServer
	}
	var head Letterhead
	if m.config.Letterhead != nil {
		head = m.config.Letterhead()
	}
	html, err := head.html(message)
	if err != nil {
		return err
	}
	now := m.clock.Now()
	emails := make([]*email, len(to))
	for i, address := range to {
		composed, err := m.compose(message, head, html, address, now)
		if err != nil {
			return err
		}
		emails[i] = &email{message: composed, sender: sender, to: address, taken: now, due: now}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	releases, err := m.shares.take(sender, to, message.size()+len(html), now)
	if err != nil {
		m.stats.Refused += len(emails)
		return err
	}
	for i, l := range emails {
		l.release = releases[i]
	}
	m.waiting = append(m.waiting, emails...)
	pacing.Wake(m.wake)
	return nil
}

// Check returns the error that SendAs would return now for one short message. It is for callers that change something first.
func (m *Mailer) Check(sender Sender) error {
	if !m.Sends() {
		return ErrNoServer
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	err := m.shares.check(sender, m.clock.Now())
	if err != nil {
		m.stats.Refused++
	}
	return err
}

func (m *Mailer) compose(from Message, head Letterhead, html, to string, now time.Time) (*smtp.Msg, error) {
	message := smtp.NewMsg()
	author := mail.Address{Name: cmp.Or(m.from.Name, head.Name), Address: m.from.Address}
	if err := errors.Join(message.From(author.String()), message.To(to)); err != nil {
		return nil, fmt.Errorf("compose the e-mail: %w", err)
	}
	message.Subject(strings.Join(strings.Fields(from.Subject), " "))
	message.SetDateWithValue(now)
	message.SetMessageID()
	message.SetGenHeader("Auto-Submitted", "auto-generated") // suppresses out-of-office replies (RFC 3834)
	message.SetBodyString(smtp.TypeTextPlain, head.signed(from.Text))
	if html != "" {
		message.AddAlternativeString(smtp.TypeTextHTML, html)
	}
	if head.Logo != nil {
		message.EmbedReadSeeker(logoName, bytes.NewReader(head.Logo), smtp.WithFileContentType("image/png"))
	}
	for _, a := range from.Attachments {
		message.AttachReadSeeker(a.Name, bytes.NewReader(a.Content), smtp.WithFileContentType(smtp.ContentType(a.Type)))
	}
	return message, nil
}

// Run sends e-mails until ctx is done.
func (m *Mailer) Run(ctx context.Context) error {
	for {
		timer := m.clock.NewTimer(m.deliver(ctx))
		select {
		case <-m.wake:
			timer.Stop()
		case <-timer.Chan():
		case <-ctx.Done():
			timer.Stop()
			m.mu.Lock()
			defer m.mu.Unlock()
			if n := len(m.waiting); n > 0 {
				m.logger.Warn("queued e-mail dropped at shutdown", "count", n)
			}
			return nil
		}
	}
}

// deliver sends the due e-mails, and returns the pause before the next run.
func (m *Mailer) deliver(ctx context.Context) (pause time.Duration) {
	var connected error
	dialled, began := false, m.clock.Now()
	for l := m.next(); l != nil && ctx.Err() == nil; l = m.next() {
		if !dialled {
			dialled, connected = true, m.client.DialWithContext(ctx)
		}
		err := connected
		if err == nil {
			err = m.client.Send(l.message)
		}
		m.settle(l, err)
		if err != nil && connected == nil && m.clock.Since(began) > timeout {
			break // the connection may be dead; mail that has come since gets a new one
		}
	}
	if dialled && connected == nil {
		_ = m.client.Close() // every sent e-mail has had its reply
	}
	pause = maxPause
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, l := range m.waiting {
		pause = min(pause, max(l.due.Sub(m.clock.Now()), 0))
	}
	return pause
}

// next picks a due e-mail: by priority, and then the oldest of the least recently served sender.
func (m *Mailer) next() (best *email) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock.Now()
	for _, l := range m.waiting {
		switch {
		case l.due.After(now):
		case best == nil, l.sender.priority() > best.sender.priority():
			best = l
		case l.sender.priority() == best.sender.priority() && m.lastTurn[l.sender] < m.lastTurn[best.sender]:
			best = l
		}
	}
	if best != nil {
		m.turns++
		m.lastTurn[best.sender] = m.turns
	}
	return best
}

// settle removes an e-mail that was delivered or has failed permanently, or schedules a retry.
func (m *Mailer) settle(l *email, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.clock.Now()
	var refused *smtp.SendError
	final := errors.As(err, &refused) && refused.ErrorCode() >= 500 || now.Sub(l.taken) >= keep
	switch {
	case err == nil || l.message.IsDelivered():
		m.stats.Sent++
		m.logger.Debug("e-mail sent", "to", l.to)
	case final:
		m.stats.Failed++
		m.logger.Error("e-mail delivery failed permanently", "to", l.to, "customer", l.sender.Customer, "server", m.config.Server, "error",
			err)
	default:
		l.failures++
		pause := pacing.Backoff(firstPause, maxPause, l.failures)
		m.logger.Warn("e-mail delivery failed, will retry", "to", l.to, "server", m.config.Server, "retry_in", pause, "error", err)
		l.due = now.Add(pause)
		return
	}
	l.release()
	m.waiting = slices.DeleteFunc(m.waiting, func(other *email) bool { return other == l })
}
