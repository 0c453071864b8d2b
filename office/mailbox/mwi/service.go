package mwi

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	workers = 16
	// jobTimeout bounds the wait for a phone that does not answer. It gets the counts at its next REGISTER.
	jobTimeout = 8 * time.Second
)

// Config is what a Service depends on.
type Config struct {
	Mailboxes *mailbox.Mailboxes
	Directory directory.Directory
	Registrar *registrar.Service
	Notifier  *notifier.Service
	Clock     clockwork.Clock
	Logger    hclog.Logger
}

// Service is the event package message-summary, and sends the unsolicited notifications of a node.
type Service struct {
	config Config
	codes  codes
	queue  *queue
	missed sync.Map // the mailbox.Box of each user with a phone that has not answered
	names  sync.Map // by mailbox.Box: the user name of the last REGISTER, which differs from that of the last message after a rename
}

// New registers the service with the notifier and the registrar. Call Run.
func New(c Config) *Service {
	s := &Service{config: c, codes: codes{directory: c.Directory, clock: c.Clock}, queue: newQueue()}
	c.Notifier.Register(s)
	c.Registrar.Watch(s.registered)
	c.Mailboxes.Watch(func(box mailbox.Box) { s.queue.add(box, job{notify: true}) })
	c.Mailboxes.WatchLamps(s.notifySubscribers)
	return s
}

func (s *Service) notifySubscribers(l mailbox.Lamp) {
	s.config.Notifier.Changed(event, notifier.Resource{Customer: l.Customer, Name: l.Name()})
}

func (s *Service) registered(r registrar.Registration) {
	box := mailbox.Of(r.Customer, r.User)
	if _, used := s.config.Mailboxes.LastRecipient(box); !used || len(r.Phones) == 0 {
		return
	}
	s.names.Store(box, r.User.Username)
	if _, missed := s.missed.LoadAndDelete(box); missed || r.New {
		s.queue.add(box, job{notify: true})
	}
}

// Run does the queued work until ctx is done.
func (s *Service) Run(ctx context.Context) error {
	var running sync.WaitGroup
	for range workers {
		running.Go(func() { s.work(ctx) })
	}
	running.Wait()
	return nil
}

func (s *Service) work(ctx context.Context) {
	for ctx.Err() == nil {
		if box, j, found := s.queue.take(); found {
			_ = contain.Do("message waiting", s.config.Logger, func() error { s.do(ctx, box, j); return nil }) // it logs the panic
			s.queue.done(box)
			continue
		}
		select {
		case <-s.queue.wake:
		case <-ctx.Done():
		}
	}
}

func (s *Service) do(ctx context.Context, box mailbox.Box, j job) {
	ctx, cancel := context.WithTimeout(ctx, jobTimeout)
	defer cancel()
	if j.readCode {
		s.codes.read(ctx, box.Customer)
		s.config.Mailboxes.EachLamp(box, s.notifySubscribers)
	}
	if j.notify {
		s.notify(directory.Local(ctx), box)
	}
}

// notify sends the counts to this node's phones of a user.
func (s *Service) notify(ctx context.Context, box mailbox.Box) {
	c := s.config
	name, used := c.Mailboxes.LastRecipient(box)
	if registered, found := s.names.Load(box); found {
		name = registered.(string)
	}
	if !used || len(c.Registrar.Bindings.Of(name, c.Clock.Now())) == 0 {
		return
	}
	user, customer := c.Directory.User(ctx, name)
	if mailbox.Of(customer, user) != box {
		return
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	for _, phone := range c.Registrar.Local(user) {
		if !c.Notifier.Subscribes(event, customer, user, phone) {
			sending.Go(func() { s.send(ctx, box, phone) })
		}
	}
}

func (s *Service) send(ctx context.Context, box mailbox.Box, phone registrar.Binding) {
	code, current := s.codes.get(box.Customer)
	if !current {
		code = s.codes.read(ctx, box.Customer)
	}
	fresh, heard := s.config.Mailboxes.Counts(box)
	err := s.config.Registrar.Send(ctx, phone, registrar.Request{
		Method: "NOTIFY", From: signaling.Party{User: phone.User},
		Headers: []signaling.Header{{Name: "Event", Value: event}, {Name: "Subscription-State", Value: "active"}},
		Body:    signaling.Body{Type: contentType, Data: summary(fresh, heard, code, cmp.Or(phone.Domain, phone.Flow.Local.String()))},
	})
	if _, refused := errors.AsType[*signaling.StatusError](err); err != nil && !refused {
		s.config.Logger.Debug("sending a message waiting indication failed", "user", phone.User, "error", err)
		s.missed.Store(box, true)
	}
}
