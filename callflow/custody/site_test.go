package custody

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// site is the registry of a site, without Raft between its nodes and itself.
type site struct {
	*testing.T
	mu      sync.Mutex
	state   *registry.State
	index   uint64
	changed chan struct{}
	nodes   map[string]*node
	secret  atomic.Int32
	holder  atomic.Value // the name of the node that serves the service address
}

func (s *site) secrets() [][]byte { return [][]byte{{byte(s.secret.Load())}} }

// node is one of the site's nodes, and its calls.
type node struct {
	stale atomic.Pointer[registry.State] // replaces the state that it sees
	*site
	self        registry.Instance
	custody     *Custody
	dumb        bool // others do not hear it
	catchesUp   bool // Sync ends stale
	mu          sync.Mutex
	unavailable error        // what the group answers, having done nothing
	deaf        error        // what the group answers, having done it
	puts        atomic.Int32 // that were done
	hang        func()       // before the group does anything
	has         map[store.CallID]string
	lost        []store.CallID
	// shutOut is set if no endpoint answers it. fresh is set if its endpoints still send it audio.
	shutOut, fresh atomic.Bool
	unanswered     atomic.Bool // so it has no calls that it could keep by a re-INVITE
	hungUp         atomic.Bool // its calls have ended, and save no more checkpoints
	reclaimed      []store.CallID
	cancel         context.CancelFunc
	done           chan error
}

func newSite(t *testing.T, names ...string) *site {
	s := &site{T: t, state: registry.New(), changed: make(chan struct{}), nodes: map[string]*node{}}
	for _, name := range names {
		n := &node{site: s, self: registry.Instance{Node: name, Incarnation: 1}, has: map[store.CallID]string{}, hang: func() {}}
		n.custody = New(Config{Self: n.self, Group: n, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(), Takers: func() []string { return s.live() },
			Sealer: envelope.New(s.secrets), Placement: placementOf,
			Serves: func(a netip.Addr) bool { return s.holder.Load() == name },
			Ask: func(ctx context.Context, to string, call store.CallID, from registry.Instance) error {
				if s.nodes[to].dumb {
					return errors.New("does not answer")
				}
				return s.nodes[to].custody.Take(ctx, s.nodes[to], call, from)
			}})
		s.nodes[name] = n
		s.do(registry.NodeUp{Instance: n.self})
	}
	return s
}

func placementOf(state []byte) (p Placement) {
	_, p.Affinity, _ = strings.Cut(string(state), "in bridge ")
	_, address, _ := strings.Cut(string(state), "at address ")
	p.Address, _ = netip.ParseAddr(address)
	p.Pinned = string(state) == "ringing"
	return p
}

// live are the nodes that the site does not hold for gone.
func (s *site) live() (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.state.Nodes() {
		if !n.Gone {
			names = append(names, n.Node)
		}
	}
	return names
}

func (s *site) do(op registry.Op) registry.Result {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.index++
	r := s.state.Apply(s.index, registry.Command{Op: op})
	close(s.changed)
	s.changed = make(chan struct{})
	return r
}

func (n *node) run() {
	ctx, cancel := context.WithCancel(n.Context())
	n.cancel, n.done = cancel, make(chan error, 1)
	go func() { n.done <- n.custody.Run(ctx, n) }()
}

func (n *node) stop() {
	n.cancel()
	if err := <-n.done; err != nil {
		n.Error(err)
	}
}

// The methods of Group.

func (n *node) request(op registry.Op) (registry.Result, error) {
	n.mu.Lock()
	unavailable, deaf, hang := n.unavailable, n.deaf, n.hang
	n.mu.Unlock()
	hang()
	if unavailable != nil {
		return registry.Result{}, unavailable
	}
	r := n.do(op)
	if deaf != nil {
		return registry.Result{}, deaf
	}
	if len(r.Items) == 1 && r.Items[0] != registry.None {
		return r, r.Items[0]
	}
	return r, r.Err()
}

func (n *node) PutDialog(_ context.Context, call string, version uint64, state []byte) error {
	_, err := n.request(registry.Dialogs{Owner: n.self, Changes: []registry.DialogChange{{Call: call, Version: version, State: state}}})
	if err == nil {
		n.puts.Add(1)
	}
	return err
}

func (n *node) DropDialog(_ context.Context, call string) error {
	_, err := n.request(registry.Dialogs{Owner: n.self, Changes: []registry.DialogChange{{Call: call, Drop: true}}})
	return err
}

func (n *node) TakeDialog(_ context.Context, call string, from registry.Instance) (registry.Dialog, error) {
	r, err := n.request(registry.TakeDialog{Call: call, From: from, To: n.self})
	return r.Dialog, err
}

func (n *node) Sync(context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.catchesUp {
		n.stale.Store(nil)
	}
	return n.unavailable
}

func (n *node) View(read func(*registry.State)) error {
	if old := n.stale.Load(); old != nil {
		read(old)
		return nil
	}
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	read(n.state)
	return nil
}

func (n *node) Changed() <-chan struct{} {
	n.site.mu.Lock()
	defer n.site.mu.Unlock()
	return n.changed
}

// The methods of Calls.

func (n *node) TakeOver(_ context.Context, call store.CallID, state []byte) {
	if !n.shutOut.Load() && !n.custody.Confirm(call) {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if was, twice := n.has[call]; twice {
		n.Errorf("%s has call %s twice: %s, %s", n.self.Node, call, was, state)
	}
	n.has[call] = string(state)
}

func (n *node) Lost(call store.CallID, _ bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lost = append(n.lost, call)
	delete(n.has, call)
}

func (n *node) Keeps(_ store.CallID, over bool) bool {
	return !n.unanswered.Load() && (!over || n.fresh.Load())
}

func (n *node) Reclaimed(call store.CallID) {
	n.mu.Lock()
	n.reclaimed = append(n.reclaimed, call)
	n.mu.Unlock()
	if !n.hungUp.Load() {
		n.custody.Keep(call, []byte("reclaimed"))
	}
}

// dialog returns a call's decrypted checkpoint.
func (s *site) dialog(call store.CallID) string {
	d, ok := s.stored(call)
	if !ok {
		return "none"
	}
	state, err := envelope.New(s.secrets).Open(string(call), d.State)
	if err != nil {
		s.Errorf("the state of call %s: %v", call, err)
	}
	return d.Owner.Node + ":" + string(state)
}

func (s *site) stored(call store.CallID) (registry.Dialog, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Dialog(string(call))
}

func (s *site) is(call store.CallID, want string) {
	s.Helper()
	if got := s.dialog(call); got != want {
		s.Errorf("the site has %s of call %s, want %s", got, call, want)
	}
}

func calls(n int) (ids []store.CallID) {
	for i := range n {
		ids = append(ids, store.CallID(fmt.Sprint("call-", i)))
	}
	return ids
}
