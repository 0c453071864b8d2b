package presence

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// pollInterval is how often the cluster's state and the registrations are checked.
const pollInterval = time.Second

// Directory finds SIP users. directory.Directory implements it.
type Directory interface {
	User(ctx context.Context, name string) (store.SIPUser, store.CustomerID)
	Colleague(ctx context.Context, c store.CustomerID, name string) (user store.SIPUser, found bool)
}

// Settings has the users' do not disturb. usersettings.Forwarding implements it.
type Settings interface {
	DoNotDisturb(customer store.CustomerID, user store.SIPUser) bool
	Watch(f func(customer store.CustomerID, userKey string))
}

// Cluster is a node's view of the others.
type Cluster interface {
	// ReachableSites returns the sorted names of the sites that this node reaches, including its own.
	ReachableSites() []string
	// IsOldestOfSite reports whether no live node of the site has run for longer.
	IsOldestOfSite() bool
}

// Config is what a Service depends on.
type Config struct {
	Node      *call.Node
	Directory Directory
	Registrar *registrar.Service
	State     *officestate.State
	Settings  Settings
	// Cluster is nil on a standalone node.
	Cluster Cluster
}

// Service composes the presence of all users. Any goroutine may use it.
type Service struct {
	// Publications serves PUBLISH.
	Publications *Publications

	config        Config
	registrations *registrations
	announcer     *announcer
	sites         atomic.Pointer[[]string] // that are reachable
	leads         atomic.Bool
	watchers      []func(customer store.CustomerID, username string)
}

// New returns the service of a node, which follows its sources from now on. Call Run.
func New(c Config) *Service {
	s := &Service{config: c, Publications: newPublications(c)}
	s.sites.Store(&[]string{c.Node.Place.Site})
	s.announcer = newAnnouncer(s)
	s.registrations = newRegistrations(c, s.changed)
	ownerChanged := func(customer store.CustomerID, userKey string) {
		for _, name := range s.registrations.namesOf(customer, userKey) {
			s.changed(activity.Party{Customer: customer, Name: name})
		}
	}
	c.Settings.Watch(ownerChanged)
	s.Publications.table.Watch(func(k officestate.Key) { ownerChanged(k.Customer, k.Owner) })
	c.Node.Activity.Watch(s.changed)
	return s
}

// Watch has f called when a user's presence may have changed. f must not block. Call Watch before the node runs.
func (s *Service) Watch(f func(customer store.CustomerID, username string)) {
	s.watchers = append(s.watchers, f)
}

func (s *Service) changed(user activity.Party) {
	if !user.IsUser() {
		return
	}
	for _, watch := range s.watchers {
		watch(user.Customer, user.Name)
	}
	s.announcer.check(user)
}

// Of returns a user's presence. It reads only memory.
func (s *Service) Of(customer store.CustomerID, user store.SIPUser) Presence {
	party := activity.Party{Customer: customer, Name: user.Username}
	return s.compose(party, slices.DeleteFunc(s.reachable(party), func(r registered) bool { return !r.Value.holds(user) }))
}

// of is Of without the stored user. It does not notice a new password until the registration is refreshed or expires.
func (s *Service) of(user activity.Party) Presence { return s.compose(user, s.reachable(user)) }

// reachable returns a user's registrations, without those at sites whose phones this node cannot call.
func (s *Service) reachable(user activity.Party) []registered {
	sites := *s.sites.Load()
	return slices.DeleteFunc(s.registrations.of(user), func(r registered) bool { return !slices.Contains(sites, r.ID) })
}

func (s *Service) compose(user activity.Party, at []registered) Presence {
	facts := sources{inCall: slices.ContainsFunc(s.config.Node.Activity.Of(user), func(d activity.Dialog) bool { return !d.Ringing() })}
	if len(at) > 0 {
		u := store.SIPUser{ID: at[0].Value.UserID, Username: user.Name}
		facts.registered, facts.doNotDisturb = true, s.config.Settings.DoNotDisturb(user.Customer, u)
		facts.published = s.Publications.latest(user.Customer, u)
	}
	return facts.compose()
}

// Run follows the cluster, and does the leader's work, until ctx is done.
func (s *Service) Run(ctx context.Context) error {
	var announcing sync.WaitGroup
	defer announcing.Wait()
	announcing.Go(func() { s.announcer.run(ctx) })
	for range pacing.Every(ctx, pacing.Aligned(s.config.Node.Clock), pollInterval) {
		s.poll(ctx)
	}
	return nil
}

func (s *Service) poll(ctx context.Context) {
	leads := true
	if cluster := s.config.Cluster; cluster != nil {
		leads = cluster.IsOldestOfSite()
		if sites := cluster.ReachableSites(); !slices.Equal(sites, *s.sites.Swap(&sites)) {
			for _, user := range s.registrations.users() {
				s.changed(user)
			}
		}
	}
	if led := s.leads.Swap(leads); leads && !led {
		s.registrations.checkAll()
		s.announcer.checkAll()
	}
	if leads {
		s.registrations.reconcile(ctx)
	}
	s.announcer.wake()
}
