package notifier

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// sweepInterval is that of retries, and of the search for dead owners and moved phones.
	sweepInterval = 500 * time.Millisecond
	// farewellTime bounds the last NOTIFYs of a node that stops.
	farewellTime = time.Second
)

// Users has the SIP users and their accounts.
type Users interface {
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
}

// Config is what a Service depends on.
type Config struct {
	Node      *call.Node
	State     *officestate.State
	Registrar *registrar.Service
	Users     Users
	Realm     string
	// Login authenticates a request.
	Login func(ctx context.Context, from signaling.Origin, method, called string) (store.SIPUser, *signaling.Rejection)
	// HasSitePeers reports whether other nodes of the site are alive. It is nil outside a cluster.
	HasSitePeers func() bool
	// Polled are served besides the packages that features register.
	Polled []PolledPackage
	// Addresses are the service addresses that the node serves. It may be nil.
	Addresses *addresses.Service
	// Limits is DefaultLimits if it is the zero value.
	Limits Limits
}

// Service has the subscriptions of a node. It is a signaling.Notifier. Any goroutine may use it.
type Service struct {
	config   Config
	node     *call.Node
	sip      *signaling.EventServer
	packages map[string]eventPackage
	events   []string
	records  officestate.Table[record]
	changed  changedKeys

	sending     context.Context // of all NOTIFYs
	stopSending context.CancelFunc
	senders     sync.WaitGroup
	senderSlots *quota.Pool[store.CustomerID]

	// mu may be held while the records or the registrations are used, but not while a Package is.
	mu      sync.Mutex
	table   table
	owners  map[string]bool // the other nodes that may own records
	fencing fencing
	stopped bool
}

// New returns a service. Register its packages, and then call Attach and Run.
func New(c Config) *Service {
	c.Limits = cmp.Or(c.Limits, DefaultLimits)
	s := &Service{
		config: c, node: c.Node, packages: map[string]eventPackage{}, table: newTable(), owners: map[string]bool{},
		records:     recordsIn(c.State),
		changed:     changedKeys{wake: make(chan struct{}, 1), keys: map[officestate.Key]struct{}{}},
		senderSlots: quota.NewPool[store.CustomerID](maxSenders, maxSenders/2),
	}
	for _, p := range c.Polled {
		s.packages[strings.ToLower(p.Event())] = p
	}
	s.events = slices.Sorted(maps.Keys(s.packages))
	s.sending, s.stopSending = context.WithCancel(context.Background())
	s.records.Watch(s.changed.add)
	return s
}

// Register adds an event package.
func (s *Service) Register(p Package) {
	s.packages[strings.ToLower(p.Event())] = p
	s.events = slices.Sorted(maps.Keys(s.packages))
}

// Events returns the names of the packages.
func (s *Service) Events() []string { return s.events }

// Attach makes the service the notifier of a SIP endpoint that does not run yet.
func (s *Service) Attach(e *signaling.Endpoint) { s.sip = signaling.NewEventServer(e, s) }

// Changed notifies this node's subscribers to a resource, if their document has changed. It does not block.
func (s *Service) Changed(event string, r Resource) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for sub := range s.table.byTopic[topic{event, r}] {
		s.schedule(sub)
	}
}

// Count returns the number of subscriptions that this node owns.
func (s *Service) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.table.byID)
}

// Run does the periodic work until ctx is done. The SIP endpoint must run until it returns.
func (s *Service) Run(ctx context.Context) error {
	defer s.stop()
	var checking sync.WaitGroup
	defer checking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	checking.Go(func() { s.checkUsers(ctx) })
	tick := pacing.Aligned(s.node.Clock).NewTicker(sweepInterval)
	defer tick.Stop()
	polls := pacing.Aligned(s.node.Clock).NewTicker(PollInterval)
	defer polls.Stop()
	for addressChanges := uint64(0); ; {
		select {
		case <-s.changed.wake:
			for key := range s.changed.take() {
				s.follow(key)
			}
		case <-tick.Chan():
			s.fence() // first, because the lapse after a stall ends with the next poll
			s.adoptOrphans()
			if n := s.config.Addresses.Changes(); n != addressChanges {
				addressChanges = n
				s.followAddresses()
			}
			s.sweep()
		case <-polls.Chan():
			s.schedulePolls()
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *Service) sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.node.Clock.Now()
	for sub, until := range s.table.paused {
		if !now.Before(until) {
			s.resend(sub)
		}
	}
	for _, p := range s.table.phones {
		if p.inDoubt(now) {
			s.reroute(p)
		}
		s.startSenders(p) // it may have found no free slot
	}
}

// stop leaves the subscriptions to the other nodes of the site. If there are none, it tells the phones to subscribe again, which they
// would otherwise do only at their next refresh.
func (s *Service) stop() {
	last := s.config.HasSitePeers == nil || !s.config.HasSitePeers()
	s.mu.Lock()
	if last {
		for _, sub := range s.table.byID {
			s.end(sub, reasonRestart)
		}
	}
	s.stopped = true
	s.mu.Unlock()
	if last {
		defer time.AfterFunc(farewellTime, s.stopSending).Stop()
		s.senders.Wait()
	}
	s.stopSending()
	s.senders.Wait()
}
