package serviceaddress

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// Group is the site's Raft group; a raftgroup.Group.
type Group interface {
	PutDialog(ctx context.Context, name string, version uint64, state []byte) error
	DropDialog(ctx context.Context, name string) error
	TakeDialog(ctx context.Context, name string, from registry.Instance) (registry.Dialog, error)
	Sync(ctx context.Context) error
	View(read func(*registry.State)) error
}

// Network is where addresses are served; an Interface.
type Network interface {
	// Add adds an address for a whole number of seconds, or sets its lifetime anew.
	Add(a netip.Addr, lifetime time.Duration) error
	Remove(a netip.Addr) error
	// Announce tells the neighbours that the address is here.
	Announce(a netip.Addr) error
}

// Config configures a Keeper.
type Config struct {
	Self  registry.Instance
	Group Group
	// Own are this node's service addresses. A node without any serves none, and needs no Network.
	Own     []Address
	Network Network
	Hook    *Hook // may be nil
	// Live returns the site's live nodes.
	Live func() []string
	// Accepts reports whether this node takes calls: it has started, and neither drains nor stops.
	Accepts func() bool
	// Ask asks another node whether it can serve addresses now (Keeper.CanServe).
	Ask func(ctx context.Context, node string, addresses []Address) bool
	// AskOwn asks another node for its Own.
	AskOwn func(ctx context.Context, node string) ([]Address, error)
	// Listen opens the sockets at an address that has arrived.
	Listen func(netip.Addr) error
	// Serve gets the addresses that this node serves, its own first, whenever they change.
	Serve func([]Address)
	// Moved is called when another node has begun to serve addresses.
	Moved func()
	// Ringing reports whether a move of an address would end a call that rings.
	Ringing func(netip.Addr) bool
	// AtStandby reports whether the standby site has an address of this one. It may be nil.
	AtStandby func(netip.Addr) bool
	// InUse reports whether a call at this node uses an address.
	InUse func(netip.Addr) bool
	// SiteAlive reports whether a lost site is back. Only Keeper.Adopt needs it.
	SiteAlive func(site string) bool
	Clock     clockwork.Clock
	Logger    hclog.Logger
}

// State is that of one node's service addresses.
type State struct {
	Home      string
	Addresses []Address
	Holder    string // the node that served them last; empty while they move
	Served    bool   // by this node
	Problem   string // that this node has with them
}

// Keeper follows the leases of a site, and holds some of them. It is safe for concurrent use.
type Keeper struct {
	config   Config
	failures sync.Map // when this node last failed to serve a netip.Addr
	leaving  atomic.Bool
	adopted  chan struct{} // signals a new lease

	mu     sync.Mutex
	states map[string]State // by home
}

// discoverInterval is how often the keeper looks for new leases.
const discoverInterval = time.Second

// NewKeeper returns a keeper. Call Run.
func NewKeeper(c Config) *Keeper {
	return &Keeper{config: c, states: map[string]State{}, adopted: make(chan struct{}, 1)}
}

// Run follows the leases until ctx is done. Then it removes the addresses that it still serves, and releases their leases.
func (k *Keeper) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	followed := map[string]bool{} // at most registry.MaxNodes for each site
	tick := pacing.Aligned(k.config.Clock).NewTicker(discoverInterval)
	defer tick.Stop()
	for {
		for _, home := range k.homes() {
			if !followed[home] {
				followed[home] = true
				running.Go(func() { newLease(k, home).run(ctx) })
			}
		}
		select {
		case <-tick.Chan():
		case <-k.adopted:
		case <-ctx.Done():
			return nil
		}
	}
}

func (k *Keeper) homes() (list []string) {
	if len(k.config.Own) > 0 {
		list = append(list, k.config.Self.Node)
	}
	_ = k.config.Group.View(func(s *registry.State) { // the next look makes up for an error
		for _, n := range s.Nodes() {
			if _, leased := s.Dialog(registry.LeaseName(n.Node)); leased {
				list = append(list, n.Node)
			}
		}
		if len(list) == 0 { // such a site adopts no addresses either
			return
		}
		for d := range s.EachDialog() {
			if home, isLease := strings.CutPrefix(d.Call, registry.LeaseName("")); isLease && siteOf(home) != "" {
				list = append(list, home)
			}
		}
	})
	return list
}

// Leave passes the addresses on to other nodes, and takes no more. It returns when they have gone or will stay, or when ctx is done.
func (k *Keeper) Leave(ctx context.Context) {
	k.leaving.Store(true)
	for _, s := range k.States() {
		if s.Served && k.successor(ctx, s.Home, s.Addresses) != "" {
			k.awaitMove(ctx, s.Home)
		}
	}
}

func (k *Keeper) awaitMove(ctx context.Context, home string) {
	for {
		if holder := k.state(home).Holder; holder != "" && holder != k.config.Self.Node {
			return
		}
		if !pacing.Sleep(ctx, k.config.Clock, pollInterval) {
			return
		}
	}
}

// CanServe reports whether this node would take the lease of addresses now.
func (k *Keeper) CanServe(addresses []Address) bool {
	return k.accepts() && k.isCapable(addresses) && !slices.ContainsFunc(addresses, func(a Address) bool {
		at, failed := k.failures.Load(a.Addr)
		return failed && k.config.Clock.Since(at.(time.Time)) < failureTime
	})
}

func (k *Keeper) accepts() bool { return !k.leaving.Load() && k.config.Accepts() }

// isCapable reports whether this node has the privileges and the sockets for addresses: it has one of each family itself.
func (k *Keeper) isCapable(addresses []Address) bool {
	return !slices.ContainsFunc(addresses, func(a Address) bool {
		return !slices.ContainsFunc(k.config.Own, func(own Address) bool { return own.Addr.Is4() == a.Addr.Is4() })
	})
}

// candidates returns the live nodes with service addresses, in the order in which they take those of a home.
func (k *Keeper) candidates(home string) []string {
	live := k.config.Live()
	k.mu.Lock()
	defer k.mu.Unlock()
	load := map[string]int{}
	for _, s := range k.states {
		load[s.Holder]++
	}
	load[home] = -1
	live = slices.DeleteFunc(live, func(node string) bool { return len(k.states[node].Addresses) == 0 })
	slices.SortFunc(live, func(a, b string) int { return cmp.Or(cmp.Compare(load[a], load[b]), cmp.Compare(a, b)) })
	return live
}

// successor returns another node that can serve addresses now, or "".
func (k *Keeper) successor(ctx context.Context, home string, addresses []Address) string {
	canServe := func(ctx context.Context, node string) bool {
		return node != k.config.Self.Node && k.ask(ctx, node, addresses)
	}
	for node, can := range fanout.InOrder(ctx, k.candidates(home), canServe) {
		if can {
			return node
		}
	}
	return ""
}

func (k *Keeper) ask(ctx context.Context, node string, addresses []Address) bool {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return k.config.Ask(ctx, node, addresses)
}

// Holder returns the node that serves an address, or served it last. It returns "" while the address moves, and for other addresses.
func (k *Keeper) Holder(a netip.Addr) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range k.states {
		if (Address{Addr: a}).isIn(s.Addresses) {
			return s.Holder
		}
	}
	return ""
}

// States returns the state of all service addresses of the site, by home.
func (k *Keeper) States() (list []State) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, home := range slices.Sorted(maps.Keys(k.states)) {
		if s := k.states[home]; len(s.Addresses) > 0 {
			list = append(list, s)
		}
	}
	return list
}

func (k *Keeper) state(home string) State {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.states[home]
}

// rival is another home whose lease has one of the same addresses.
type rival struct {
	home    string
	removed bool
}

func (k *Keeper) rivals(home string, addresses []Address) (list []rival) {
	_ = k.config.Group.View(func(s *registry.State) {
		for _, n := range s.Nodes() {
			d, leased := s.Dialog(registry.LeaseName(n.Node))
			if leased && n.Node != home && overlap(decode(d.State).Addresses, addresses) {
				list = append(list, rival{n.Node, s.Removed(n.Node)})
			}
		}
	})
	return list
}

// conflict returns an error if the lease of another home has one of the addresses. Of two such leases the first by name holds, and
// any lease holds against a new one. The lease of a removed node gives way by itself.
func (k *Keeper) conflict(home string, addresses []Address, isNew bool) error {
	for _, r := range k.rivals(home, addresses) {
		if !r.removed && (isNew || r.home < home) {
			return fmt.Errorf("node %s has the same service address; give each node one of its own", r.home)
		}
	}
	return nil
}

// publish takes the state of a lease.
func (k *Keeper) publish(s State) {
	k.mu.Lock()
	was := k.states[s.Home]
	k.states[s.Home] = s
	if s.Served != was.Served || s.Served && !slices.Equal(s.Addresses, was.Addresses) {
		k.config.Serve(k.served())
	}
	k.mu.Unlock()
	if s.Holder != was.Holder && s.Holder != "" && s.Holder != k.config.Self.Node {
		k.config.Moved()
	}
}

// served needs the lock.
func (k *Keeper) served() (list []Address) {
	for _, home := range slices.Sorted(maps.Keys(k.states)) {
		if s := k.states[home]; s.Served && home == k.config.Self.Node {
			list = append(slices.Clone(s.Addresses), list...)
		} else if s.Served {
			list = append(list, s.Addresses...)
		}
	}
	return list
}
