package integrations

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/store"
)

// openMail creates a mailer even without a server; that one refuses all e-mail.
func (s *System) openMail() error {
	c := mail.Config{Server: s.config.MailServer, From: s.config.MailFrom, User: s.config.MailUser, Plain: s.config.MailPlain,
		PerDay: s.config.MailPerDay, Letterhead: brand.NewLetterheads(s.config.Storage.Reader, s.config.Logger.Named("mail")).Current}
	if c.PerDay < 1 || c.PerDay > 10_000_000 {
		return fmt.Errorf("--mail-per-day %d: write 1 to 10000000", c.PerDay)
	}
	var err error
	if c.Password, err = flagvalue.Secret(s.config.MailPasswordFile); err != nil {
		return fmt.Errorf("--mail-password-file: %w", err)
	}
	if s.Mail, err = mail.New(c, s.config.Clock, s.config.Logger.Named("mail")); err != nil {
		return fmt.Errorf("--mail-server, --mail-from: %w", err)
	}
	return nil
}

// SendVoiceMail e-mails the message of the verb voicemail.
func (s *System) SendVoiceMail(ctx context.Context, call callinfo.Call, to string, wav []byte) error {
	text := fmt.Sprintf("%s has called %s at %s UTC, and left the message that is attached.\n",
		call.From, call.To, call.StartedAt.Format(time.DateTime))
	return s.EmailMessage(ctx, mailbox.Email{Customer: call.Customer, To: to, Subject: "Voice mail from " + call.From, Text: text, WAV: wav})
}

// EmailMessage sends voice mail or a notice to one of the customer's people. Other addresses would let customers send mail to anybody.
func (s *System) EmailMessage(ctx context.Context, e mailbox.Email) error {
	address, _, err := store.CleanEmail(e.To)
	if err != nil {
		return err
	}
	if _, err := s.config.Storage.Store.PersonByEmail(ctx, store.Scope{CustomerID: e.Customer}, address); errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("%s is not one of the customer's people; add it with conclave people add", address)
	} else if err != nil && !e.Emergency { // that notice cannot wait for the database
		return fmt.Errorf("%w: %w", mailbox.ErrAddressUnchecked, err)
	}
	m := mail.Message{Subject: e.Subject, Text: e.Text}
	if e.WAV != nil {
		m.Attachments = []mail.Attachment{{Name: "message.wav", Type: "audio/wav", Content: e.WAV}}
	}
	return s.Mail.SendAs(mail.Sender{Customer: e.Customer, Emergency: e.Emergency}, m, address)
}
