package messaging

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// responseTimeout is how long a phone has to respond. The sender's own transaction lasts 32 s.
	responseTimeout = 8 * time.Second
	// A user may send sendBurst messages and notices to a node, and then one in each sendInterval.
	sendBurst    = 60
	sendInterval = 500 * time.Millisecond
	// maxPending bounds the senders that wait for a response, because each counts toward signaling.Limits.MaxPending, as new calls do.
	// maxBranches bounds the messages for which a phone has yet to respond.
	maxPending, maxPendingEach   = 256, 64
	maxBranches, maxBranchesEach = 4096, 1024
)

var tooMany = signaling.Response{Status: 500, RetryAfter: sendBurst * sendInterval,
	Warning: fmt.Sprintf("too many messages: the limit is %d at once, and then %d a second", sendBurst, time.Second/sendInterval)}

// Directory finds SIP users. directory.Directory implements it.
type Directory interface {
	User(ctx context.Context, name string) (store.SIPUser, store.CustomerID)
	Colleague(ctx context.Context, c store.CustomerID, name string) (user store.SIPUser, found bool)
}

// Peers reaches the phones that are registered at other nodes.
type Peers interface {
	// SendToPhone has a node call registrar.Service.Send, and returns the Status of the result.
	SendToPhone(ctx context.Context, node store.Place, phone registrar.Binding, r registrar.Request) int
}

// Config is what a Service depends on.
type Config struct {
	Node      *call.Node
	Directory Directory
	Registrar *registrar.Service
	State     *officestate.State
	// Peers is nil on a standalone node.
	Peers Peers
}

// Service handles the messages of a node. Any goroutine may use it.
type Service struct {
	config            Config
	inboxes           *inboxes
	courier           *courier
	rate              *quota.RateLimiter[string]
	pending, branches *quota.Pool[store.CustomerID]
}

// New returns the service of a node. Call Run.
func New(c Config) *Service {
	s := &Service{
		config: c, inboxes: newInboxes(c.State), rate: quota.NewRateLimiter[string](sendInterval, sendBurst),
		pending:  quota.NewPool[store.CustomerID](maxPending, maxPendingEach),
		branches: quota.NewPool[store.CustomerID](maxBranches, maxBranchesEach),
	}
	s.courier = newCourier(s)
	return s
}

// Run delivers stored messages until ctx is done.
func (s *Service) Run(ctx context.Context) error {
	s.courier.run(ctx)
	return nil
}

// Serve handles the MESSAGE of an authenticated user.
func (s *Service) Serve(ctx context.Context, r signaling.Request, from store.SIPUser, account store.Account) signaling.Response {
	now, customer := s.config.Node.Clock.Now().UTC(), account.CustomerID
	switch {
	case account.Blocked:
		return signaling.Response{Status: 403, Warning: "the account is blocked"}
	case !s.rate.Allow(from.Username, now):
		return tooMany
	}
	c, refusal := contentOf(r)
	if refusal != nil {
		return *refusal
	}
	to, found := s.recipient(ctx, customer, r.User())
	if !found {
		return signaling.Response{Status: 404}
	}
	m := message{content: c, From: from.Username, FromName: from.Name, To: to.Username, Date: now}
	if m.isNotice() || len(s.inboxes.waiting(customer, to)) == 0 { // a message must not overtake stored ones
		if status := s.fork(ctx, customer, to, m); m.isNotice() || isFinal(status) {
			return relayed(status)
		}
	}
	switch err := s.inboxes.add(customer, to, m); {
	case errors.Is(err, errInboxFull), errors.Is(err, errCustomerFull), errors.Is(err, officestate.ErrFull):
		return signaling.Response{Status: 480, Warning: err.Error()}
	case err != nil:
		s.config.Node.Logger.Error("storing a message failed", "to", to.Username, "error", err)
		return signaling.Response{Status: 500}
	}
	return signaling.Response{Status: 202}
}

func (s *Service) recipient(ctx context.Context, customer store.CustomerID, name string) (user store.SIPUser, found bool) {
	ctx, cancel := s.config.Node.StoreContext(ctx)
	defer cancel()
	store.Confirm(ctx, func(ctx context.Context) (refused bool) {
		user, found = s.config.Directory.Colleague(ctx, customer, name)
		return !found
	})
	return user, found
}

// fork sends a message to a user's phones at all sites. It returns 200 as soon as one has accepted it, while the others are still tried.
// Otherwise it returns a final refusal only if all have given one. Under overload it tries no phone, so that the message is stored.
func (s *Service) fork(ctx context.Context, customer store.CustomerID, to store.SIPUser, m message) (status int) {
	release, err := takeUnlessAlert(s.pending, customer, m)
	if err != nil {
		return registrar.Unreachable
	}
	defer release()
	phones := s.config.Registrar.Phones(ctx, []store.SIPUser{to})[to.Username]
	results := make(chan int, len(phones))
	for _, phone := range phones {
		if !s.startBranch(ctx, customer, phone, m, results) {
			results <- registrar.Unreachable
		}
	}
	status = registrar.Unreachable
	for i := range phones {
		switch result := <-results; {
		case result < 300:
			return 200
		case i == 0 || !isFinal(result):
			status = result
		}
	}
	return status
}

// takeUnlessAlert takes a message's place in a pool. The notice of an emergency call needs none.
func takeUnlessAlert(pool *quota.Pool[store.CustomerID], customer store.CustomerID, m message) (release func(), err error) {
	if m.Emergency {
		return func() {}, nil
	}
	return pool.Take(customer, 1)
}

// startBranch sends a message to one phone in the background, unless too many do not respond or the node stops.
func (s *Service) startBranch(ctx context.Context, customer store.CustomerID, phone registrar.Binding, m message, result chan<- int) bool {
	tasks := &s.config.Node.Tasks
	if !tasks.TryAdd() {
		return false
	}
	defer tasks.Done()
	release, err := takeUnlessAlert(s.branches, customer, m)
	if err != nil {
		return false
	}
	tasks.Go("message", func() {
		status := registrar.Unreachable
		defer func() { release(); result <- status }() // also after a panic
		status = s.send(ctx, phone, m)
	})
	return true
}

func (s *Service) send(ctx context.Context, phone registrar.Binding, m message) (status int) {
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	if node := s.config.Registrar.NodeOf(phone); node != s.config.Node.Place && s.config.Peers != nil {
		return s.config.Peers.SendToPhone(ctx, node, phone, m.request())
	}
	return registrar.Status(s.config.Registrar.Send(ctx, phone, m.request()))
}

// refusals are the statuses by which a phone rejects a message for good. After any other failure, such as that of a desk phone without
// messaging, the message waits for the next registration.
var refusals = []int{400, 403, 413, 488, 513, 603, 606, 607}

func isFinal(status int) bool { return status < 300 || slices.Contains(refusals, status) }

// relayed returns the response to the sender. A phone's challenge, redirection or overload would be taken for ours.
func relayed(status int) signaling.Response {
	if !isFinal(status) && status != 415 {
		status = 480
	}
	return signaling.Response{Status: status}
}
