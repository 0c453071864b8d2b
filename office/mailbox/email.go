package mailbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/store"
)

const (
	maxEmails    = 4096
	emailTimeout = 30 * time.Second
	emailRetry   = 30 * time.Second
	// emailLifetime is how long an e-mail is retried.
	emailLifetime = 24 * time.Hour
)

// ErrAddressUnchecked is the error of EmailConfig.Send during a database outage. The e-mail is retried.
var ErrAddressUnchecked = errors.New("checking the address failed")

// Email is a message as an e-mail.
type Email struct {
	Customer          store.CustomerID
	To, Subject, Text string
	WAV               []byte
	// Emergency marks the notice of an emergency call, which neither a quota nor a database outage holds back.
	Emergency bool
}

// EmailConfig is what an Emailer depends on.
type EmailConfig struct {
	// User returns a SIP user and its customer, as directory.Directory does.
	User func(ctx context.Context, name string) (store.SIPUser, store.CustomerID)
	// Send queues an e-mail, if its address may get the customer's mail. It is nil without a mail server.
	Send   func(context.Context, Email) error
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Emailer sends new messages to the users who have an address. Its queue is in memory.
type Emailer struct {
	config EmailConfig
	queue  chan *delivery
}

type delivery struct {
	box     Box
	message Message
}

// NewEmailer returns an emailer whose Queue is for Config.Delivered. Call Run.
func NewEmailer(c EmailConfig) *Emailer { return &Emailer{c, make(chan *delivery, maxEmails)} }

// Queue has a message sent. It does not wait.
func (e *Emailer) Queue(b Box, message Message) {
	if e.config.Send == nil {
		return
	}
	select {
	case e.queue <- &delivery{b, message}:
	default:
		e.config.Logger.Warn("voice mail is not sent by e-mail: the queue is full", "user", message.To)
	}
}

// Run sends e-mails until ctx is done. One that is retried holds up the others, which would fail for the same reason.
func (e *Emailer) Run(ctx context.Context, boxes *Mailboxes) error {
	for {
		var d *delivery
		select {
		case d = <-e.queue:
		case <-ctx.Done():
			return nil
		}
		err := e.send(ctx, boxes, d)
		for errors.Is(err, ErrAddressUnchecked) && e.config.Clock.Since(d.message.At) < emailLifetime {
			if !pacing.Sleep(ctx, e.config.Clock, emailRetry) {
				return nil
			}
			err = e.send(ctx, boxes, d)
		}
		if err != nil {
			e.config.Logger.Warn("voice mail is not sent by e-mail", "user", d.message.To, "error", err)
		}
	}
}

func (e *Emailer) send(ctx context.Context, boxes *Mailboxes, d *delivery) error {
	ctx, cancel := context.WithTimeout(ctx, emailTimeout)
	defer cancel()
	m := d.message
	user, customer := e.config.User(ctx, m.To)
	if _, deleted := boxes.Message(d.box, m.ID); deleted != nil || Of(customer, user) != d.box || user.Email == "" {
		return nil
	}
	pcm, err := boxes.Audio(ctx, m.Audio)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("%s has a new message of %v from %s, left at %s UTC. It is attached, and stays in the mailbox.\n",
		store.LocalName(m.To), m.Audio.Duration().Round(time.Second), m.From, m.At.UTC().Format(time.DateTime))
	if m.Text != "" {
		text += "\nAutomatic transcript:\n" + m.Text + "\n"
	}
	return e.config.Send(ctx, Email{
		Customer: customer, To: user.Email, Subject: "Voice mail from " + m.From.String(), Text: text, WAV: soundfile.WAV(pcm, clips.Rate, true),
	})
}
