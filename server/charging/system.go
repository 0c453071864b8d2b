package charging

import (
	"cmp"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/failover"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/replica"
)

// Config has a System's dependencies.
type Config struct {
	Settings
	DataDir      string
	Run          store.NodeRun
	Storage      *storage.System
	StoreTimeout time.Duration
	Cluster      *clustering.Cluster // nil for a single node
	Country      telephone.Country
	Events       *events.Hub
	Clock        clockwork.Clock
	Logger       hclog.Logger
}

// System is a node's billing.
type System struct {
	Service  *billing.Service
	Leases   *lease.Keeper
	Recovery *billing.Recovery

	config Config
	heart  *billing.Heartbeater
	radius *radius.Client // nil without servers
}

// New needs settings that have passed Check. Close the system also after an error.
func New(c Config) (*System, error) {
	s, data, logger := &System{config: c}, c.Storage, c.Logger.Named("billing")
	policy, invalid := c.policy()
	options, err := s.openRADIUS()
	if err = cmp.Or(invalid, err); err != nil {
		return s, err
	}
	leasing, goingOn := lease.Config{
		Self: s.holder(), Store: data.Store, Wanted: data.DecidesLocally, Reachable: func() bool { return !data.Breaker.Open() },
		Flush: data.Journal.Flush, Timeout: c.StoreTimeout, Clock: c.Clock, Logger: logger,
	}, billing.NoLiveCalls
	if c.Cluster != nil {
		leasing.RemoteYield, goingOn = c.Cluster.Leasing().Recall, c.Cluster.GoingOn
		options = append(options, billing.WithSite(c.Cluster.CallUsage().Usage))
	}
	s.Leases = lease.NewKeeper(leasing)
	options = append(options, billing.WithJournal(data.Journal, data.Credit), billing.WithLeases(s.Leases),
		billing.WithCountry(c.Country), billing.WithObserver(c.Events.Charged), billing.WithMirror(data.Mirror.Mirror()))
	s.Service = billing.NewService(books{data.Reader, data.Journal}, policy, c.Clock, logger, options...)
	s.Recovery = billing.NewRecovery(s.Service.Accounted(data.Retained()), data.Journal.Drained, goingOn, c.Run, c.Clock, logger)
	s.heart = billing.NewHeartbeater(data.Journal, c.Run, min(c.Heartbeat, store.MaxHeartbeat), c.Clock, logger)
	if c.Cluster != nil {
		c.Cluster.Leasing().Serve(s.Leases.Yield)
		c.Cluster.CallUsage().Serve(s.Service.Usage)
	}
	return s, nil
}

// books reads from the database or its replica, and writes to the database or the journal.
type books struct {
	*replica.Reader
	*journal.Journal
}

func (s *System) holder() store.LeaseHolder {
	return store.LeaseHolder{Place: s.config.Run.Place, Incarnation: s.config.Run.Incarnation}
}

func (s *System) openRADIUS() ([]billing.Option, error) {
	c := &s.config
	servers, configured, err := c.radius(c.Run.Node, c.DataDir)
	if !configured {
		return nil, err
	}
	s.radius, err = radius.Open(servers, c.Clock, c.Logger.Named("radius"))
	return []billing.Option{billing.WithExternal(billing.External{System: s.radius, Accounting: len(servers.Accounting) > 0,
		Decide: len(servers.Authentication) > 0, Unanswered: c.RadiusUnanswered})}, err
}

// AddTo lists its components, and the journal's among them: leases are given back after the last charges have been delivered.
func (s *System) AddTo(l *component.List) {
	l.Add("leases", s.Leases.Run)
	s.config.Storage.AddJournal(l, s.config.Cluster, failover.Repair{Recover: s.Recovery.Again, Recall: s.Leases.Recall, Holder: s.holder()})
	if s.radius != nil {
		l.Add("RADIUS", s.radius.Run)
	}
	l.Add("recovery", s.Recovery.Run)
	l.Add("billing", s.Service.Run)
	l.Add("heartbeat", s.heart.Run)
}

// Close closes the spool of RADIUS records.
func (s *System) Close() error {
	if s.radius == nil {
		return nil
	}
	return s.radius.Close()
}

// Scrub removes acknowledged records from that spool.
func (s *System) Scrub() error {
	if s.radius == nil {
		return nil
	}
	return s.radius.Scrub()
}

// Metrics registers its metrics.
func (s *System) Metrics(gauge, counter component.Metric) {
	counter("offline_stays_total", "Stays that have used offline credit.", func() float64 { return float64(s.Service.Stats().Offline) })
	gauge("unsettled", "Stays whose settlement is queued in memory because the journal write failed.",
		func() float64 { return float64(s.Service.Unsettled()) })
	gauge("leases", "Accounts of which this node holds a lease.", func() float64 { return float64(s.Leases.Stats().Accounts) })
	counter("lease_reservations_total", "Reservations for stays that came from a lease.",
		func() float64 { return float64(s.Leases.Stats().Promised) })
	counter("lease_recalls_total", "Leases that were recalled from this node.",
		func() float64 { return float64(s.Leases.Stats().Recalls) })
}
