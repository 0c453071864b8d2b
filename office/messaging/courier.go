package messaging

import (
	"context"
	"sync"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// maxDeliveries bounds the users to whom a node delivers at once, and maxDeliveriesEach those of one customer.
const maxDeliveries, maxDeliveriesEach = 256, 32

// courier sends stored messages to the phones that are registered at this node: when one of them registers, and when a message arrives
// from another node, as after a partition. It has one delivery for a user at a time, which keeps the order.
type courier struct {
	service *Service
	work    chan struct{} // of size 1

	mu      sync.Mutex
	pending map[recipient]bool // at most the registered users
	running map[recipient]bool
}

// recipient is a user's key without an ID, and the name that the user's phones register with.
type recipient struct {
	officestate.Key
	name string
}

func newCourier(s *Service) *courier {
	c := &courier{service: s, work: make(chan struct{}, 1), pending: map[recipient]bool{}, running: map[recipient]bool{}}
	s.config.Registrar.Watch(func(r registrar.Registration) {
		if len(r.Phones) > 0 && len(s.inboxes.waiting(r.Customer, r.User)) > 0 {
			c.add(recipient{officestate.UserKey(r.Customer, r.User, ""), r.User.Username})
		}
	})
	s.inboxes.table.Watch(func(k officestate.Key) {
		m, _ := s.inboxes.table.Get(k)
		if !m.isDelivered() && len(s.config.Registrar.Bindings.Of(m.To, s.config.Node.Clock.Now())) > 0 {
			c.add(recipient{officestate.Key{Customer: k.Customer, Owner: k.Owner}, m.To})
		}
	})
	return c
}

func (c *courier) add(r recipient) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending[r] = true
	pacing.Wake(c.work)
}

func (c *courier) run(ctx context.Context) {
	var deliveries sync.WaitGroup
	defer deliveries.Wait()
	for {
		select {
		case <-c.work:
		case <-ctx.Done():
			return
		}
		for _, r := range c.start() {
			deliveries.Go(func() {
				defer c.finish(r)
				c.deliver(ctx, r)
			})
		}
	}
}

// start returns the pending deliveries that may run now.
func (c *courier) start() (started []recipient) {
	c.mu.Lock()
	defer c.mu.Unlock()
	each := map[store.CustomerID]int{}
	for r := range c.running {
		each[r.Customer]++
	}
	for r := range c.pending {
		if !c.running[r] && len(c.running) < maxDeliveries && each[r.Customer] < maxDeliveriesEach {
			delete(c.pending, r)
			each[r.Customer]++
			c.running[r], started = true, append(started, r)
		}
	}
	return started
}

func (c *courier) finish(r recipient) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, r)
	pacing.Wake(c.work)
}

// deliver sends a user's stored messages to each of its phones at this node. It does not skip those that another phone takes meanwhile,
// so two phones that register at the same time do not each get half of a conversation.
func (c *courier) deliver(ctx context.Context, r recipient) {
	s := c.service
	lookup, cancel := s.config.Node.StoreContext(directory.Local(ctx))
	user, customer := s.config.Directory.User(lookup, r.name)
	cancel()
	if customer != r.Customer || user.Key() != r.Owner {
		return
	}
	messages, logger := s.inboxes.waiting(customer, user), s.config.Node.Logger
	var phones sync.WaitGroup
	defer phones.Wait()
	for _, phone := range s.config.Registrar.Local(user) {
		phones.Go(func() {
			if err := contain.Do("message delivery", logger, func() error { return c.deliverTo(ctx, phone, messages) }); err != nil {
				logger.Error("delivering stored messages failed", "user", r.name, "error", err)
			}
		})
	}
}

// deliverTo sends messages in order, until the phone fails to take one.
func (c *courier) deliverTo(ctx context.Context, phone registrar.Binding, messages []stored) error {
	for _, e := range messages {
		if !isFinal(c.service.send(ctx, phone, e.Value)) {
			return nil
		}
		if err := c.service.inboxes.markDelivered(e); err != nil {
			return err
		}
	}
	return nil
}
