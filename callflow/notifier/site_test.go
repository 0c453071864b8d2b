package notifier

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestMain(m *testing.M) {
	sip.SetTimers(20*time.Millisecond, 160*time.Millisecond, 200*time.Millisecond) // a NOTIFY times out after 1.3 s
	goleak.VerifyTestMain(m)
}

// site is some nodes with real SIP and a common fake clock. It is also their event package "note", whose documents are texts, and
// their directory. A request's Authorization is just the user's name.
type site struct {
	*testing.T
	clock  *clockwork.FakeClock
	limits Limits
	polled []PolledPackage // replaces the package "note"
	nodes  map[string]*node
	apart  bool        // each node is a site of its own name
	cut    atomic.Bool // no records are replicated, and each node believes that it is alone

	mu    sync.Mutex
	notes map[Resource]string
	users map[string]store.SIPUser
	dead  map[string]bool
}

type node struct {
	*Service
	site       *site
	name       string
	endpoint   *signaling.Endpoint
	state      *officestate.State
	addresses  addresses.Service
	leaderless atomic.Bool
	contact    contact
	stop       func()
}

func newSite(t *testing.T) *site {
	t.Parallel()
	s := &site{
		T: t, clock: clockwork.NewFakeClock(), nodes: map[string]*node{}, notes: map[Resource]string{}, dead: map[string]bool{},
		users: map[string]store.SIPUser{},
	}
	for name, account := range map[string]store.AccountID{"ann": "acme", "bob": "acme", "cat": "acme", "eve": "other"} {
		s.users[name] = store.SIPUser{Username: name, AccountID: account}
	}
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) start(name string) *node {
	n, logger := &node{site: s, name: name}, hclog.NewNullLogger()
	place := store.Place{Site: "here", Node: name}
	if s.apart {
		place.Site = name
	}
	core := call.NewNode(call.Config{
		Place: place, Clock: s.clock, Logger: logger,
		Replication: call.Replication{Leaderless: n.leaderless.Load, Standby: &n.contact},
	})
	var err error
	n.state, err = officestate.Open(officestate.Config{Clock: s.clock, Logger: logger})
	s.must(err)
	n.Service = New(Config{
		Node: core, State: n.state, Registrar: registrar.NewService(core, "", n), Users: s, Login: s.login, Limits: s.limits,
		HasSitePeers: func() bool { return len(s.nodes) > 1 }, Polled: s.polled, Addresses: &n.addresses,
	})
	if s.polled == nil {
		n.Register(s)
	}
	listen := []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}, {Network: "tcp", Addr: "127.0.0.1:0"}}
	n.endpoint, err = signaling.Listen(signaling.Config{Listen: listen}, nil)
	s.must(err)
	n.Attach(n.endpoint)
	stopSIP, stopState, stopService := s.run(n.endpoint.Run), s.run(n.state.Run), s.run(n.Run)
	n.stop = sync.OnceFunc(func() {
		stopService()
		stopState()
		stopSIP()
		s.change(func() { s.dead[name] = true })
	})
	s.Cleanup(n.stop)
	s.change(func() { s.nodes[name], s.dead[name] = n, false })
	return n
}

func (s *site) run(part func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- part(ctx) }()
	return func() {
		cancel()
		s.must(<-done)
	}
}

func (s *site) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// eventually lets time pass, and the nodes replicate their records.
func (s *site) eventually(what string, is func() bool) {
	s.Helper()
	tick, deadline := time.NewTicker(5*time.Millisecond), time.After(time.Minute)
	defer tick.Stop()
	for s.replicate(); !is(); s.replicate() {
		select {
		case <-tick.C:
			s.clock.Advance(sweepInterval / 2)
		case <-deadline:
			s.Fatal("never: ", what)
		}
	}
}

func (s *site) replicate() {
	now, cancel := context.WithCancel(context.Background())
	cancel()
	for _, from := range s.nodes {
		for _, to := range s.nodes {
			for page := (feed.Page[officestate.Record]{More: true}); page.More && from != to && !s.cut.Load(); {
				page = from.state.Changes(now, page.Next, true)
				to.state.Learn(page.Items)
			}
		}
	}
}

// owns waits until the nodes have so many subscriptions, in the form "a:1 b:0".
func (s *site) owns(counts string) {
	s.Helper()
	s.eventually("the subscriptions are "+counts, func() bool {
		for count := range strings.FieldsSeq(counts) {
			if name, n, _ := strings.Cut(count, ":"); fmt.Sprint(s.nodes[name].Count()) != n {
				return false
			}
		}
		return true
	})
}

// write changes the note of one of acme's users.
func (s *site) write(user, text string) {
	r := Resource{"acme", user}
	s.change(func() { s.notes[r] = text })
	for _, n := range s.nodes {
		n.Changed("note", r)
	}
}

func (s *site) Event() string       { return "note" }
func (s *site) ContentType() string { return "text/plain" }

func (s *site) Resolve(ctx context.Context, _ store.SIPUser, customer store.CustomerID, target string) (string, bool) {
	s.change(func() {
		for name, user := range s.users {
			if user.Extension == target {
				target = name
			}
		}
	})
	user, err := s.SIPUser(ctx, "", target)
	return target, err == nil && store.CustomerID(user.AccountID) == customer
}

func (s *site) Document(r Resource, v View) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := fmt.Sprintf("%d %s", v.Version, s.notes[r])
	if s.notes[r] == "as long as fits" {
		text += strings.Repeat(".", v.Room-len(text))
	}
	return []byte(text)
}

func (s *site) SIPUser(_ context.Context, _, name string) (store.SIPUser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if user, found := s.users[name]; found {
		return user, nil
	}
	return store.SIPUser{}, store.ErrNotFound
}

func (s *site) Account(_ context.Context, _ store.Scope, id store.AccountID) (store.Account, error) {
	return store.Account{ID: id, CustomerID: store.CustomerID(id)}, nil
}

func (s *site) login(ctx context.Context, from signaling.Origin, _, _ string) (store.SIPUser, *signaling.Rejection) {
	user, err := s.SIPUser(ctx, "", strings.Join(from.Authorization(), ""))
	if err != nil {
		return user, &signaling.Rejection{Status: 401}
	}
	return user, nil
}

func (n *node) Elsewhere(context.Context, []string) []registrar.Binding { return nil }

// NodeOf makes the first live node stand in for a dead one.
func (n *node) NodeOf(b registrar.Binding) (store.Place, bool) {
	s, of := n.site, b.Node
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range []string{of.Node, "a", "b", "c"} {
		if name == n.name || !s.cut.Load() && s.nodes[name] != nil && !s.dead[name] {
			return store.Place{Site: of.Site, Node: name}, name == of.Node
		}
	}
	return of, false
}

func (n *node) address(network string) netip.AddrPort {
	for _, a := range n.endpoint.Addrs() {
		if a.Network == network {
			return a.Addr
		}
	}
	panic(network)
}
