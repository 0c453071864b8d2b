package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/disk"
	"github.com/conclave-voice/conclave/testenv/netns"
	postgres "github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// Spec describes a lab.
type Spec struct {
	Sites []SiteSpec
	// Database is the site that PostgreSQL is at; one that is not in Sites is made for it
	// alone. Empty: there is no database.
	Database string
	// Replica is another site, or one that is made for it, with a streaming replica of the database. Nodes are given
	// both hosts. Empty: there is none.
	Replica string
	// Cockroach, unless it is nil, has the database behave as that model of CockroachDB.
	Cockroach *postgres.Cockroach
	// Store is the URL of an existing database, which this process proxies at the site Database, so that nodes reach it over the WAN. If
	// it is empty, PostgreSQL is started at that site.
	Store string
	Dir   string // for data and logs; it is made, and kept
	// DiskSize is the size in bytes of each node's own disk, for fault injection: see [Process.Disk]. 0: their data is in Dir.
	DiskSize int64
	// RestartDelay is the time after which a node that exited by itself is restarted, as by a service manager. 0: it stays down.
	RestartDelay time.Duration
	// Names: nodes find one another and the database by name, which may fail: see
	// [Process.Names].
	Names bool
	// Public adds the location [Public], which has no nodes. Its link to each site is cut separately.
	Public bool
	// TLS makes a certificate, with which the nodes of a [Cluster] listen for SIP on [TLSPort].
	TLS bool
	// ServiceAddresses gives node N of site S the service address 10.S.1.N.
	ServiceAddresses bool
	// StandbySites gives each site of a [Cluster] the next one as its standby site, and the last the first.
	StandbySites bool
	WAN          wan.Impairment // of all directions between sites, at first
	Seed         uint64         // of the WAN's decisions
	Classes      []wan.Class    // nil: [Classes]
	// Command says how to run the node at a place. It is called for each node before
	// any of them runs.
	Command func(p Plan, n Node) Command
	// Prepare, if not nil, is called when the network and the database are up, before any node starts. It may create the tables, for
	// example.
	Prepare func(ctx context.Context, l *Lab) error
	// Faults maps node names to injected bugs, as named in package fault. The key "" applies to all other nodes. The binary must support
	// them: see [Process.SetClock].
	Faults map[string]string
	Log    hclog.Logger
}

// Lab is a running lab.
type Lab struct {
	Plan
	spec     Spec
	network  *network
	router   *wan.Router
	stop     context.CancelFunc // of the router
	routed   chan error         // its end
	database *Database          // nil: there is none
	nodes    map[string]*Process
	unweigh  func() // see weighSession

	mu     sync.Mutex
	closed bool
	access map[string]*AccessNetwork  // by the name of the phones' namespace, made on first use
	phones map[phoneKey]*caller.Phone // opened on first use
	tones  []int                      // that phones listen for besides their own
}

// Start makes a lab and starts its nodes. They may not be ready yet: see WaitReady. The
// lab must be closed; when Start fails it has closed what it had made.
func Start(ctx context.Context, spec Spec) (*Lab, error) {
	if spec.Store != "" && spec.Database == "" {
		return nil, errors.New("plan the lab: it has a Store: say at which site the nodes reach it (Database)")
	}
	if spec.Replica != "" && (spec.Store != "" || spec.Database == "") {
		return nil, errors.New("plan the lab: a replica needs a database that the lab starts itself")
	}
	plan, err := newPlan(spec.Sites, spec.Dir, spec.Database, spec.Replica)
	if err == nil && spec.Public {
		err = plan.addPublic()
	}
	if err != nil {
		return nil, fmt.Errorf("plan the lab: %w", err)
	}
	if spec.ServiceAddresses {
		plan.addServiceAddresses()
	}
	if spec.Classes == nil {
		spec.Classes = Classes()
	}
	if spec.Log == nil {
		spec.Log = hclog.NewNullLogger()
	}
	if err := os.MkdirAll(spec.Dir, 0o755); err != nil {
		return nil, fmt.Errorf("make the lab's directory: %w", err)
	}
	l := &Lab{Plan: plan, spec: spec, nodes: map[string]*Process{}, access: map[string]*AccessNetwork{},
		phones: map[phoneKey]*caller.Phone{}, unweigh: weighSession()}
	if err := l.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start the lab: %w", err), l.Close())
	}
	return l, nil
}

func (l *Lab) start(ctx context.Context) (err error) {
	if l.network, err = newNetwork(ctx, l.Plan, l.spec.Dir); err != nil {
		return err
	}
	if l.spec.TLS {
		if err := l.Plan.addCertificate(l.spec.Dir); err != nil {
			return fmt.Errorf("make the certificate for SIP: %w", err)
		}
	}
	if err := l.startRouter(); err != nil {
		return err
	}
	if len(l.Servers) > 0 {
		l.database = &Database{}
		if l.Plan.Database, err = l.database.start(l.Plan, l.network, l.spec.Store, l.spec.Cockroach); err != nil {
			return err
		}
	}
	if l.spec.Prepare != nil {
		if err := l.spec.Prepare(ctx, l); err != nil {
			return fmt.Errorf("prepare: %w", err)
		}
	}
	// Only now, because the migrations make hundreds of round trips.
	for _, link := range l.Links() {
		if err := l.router.Impair(link, "", l.spec.WAN); err != nil {
			return err
		}
	}
	for _, n := range l.Plan.Nodes() {
		p := newProcess(n, l.network.hosts[n.Name], l.command(n), l.spec.RestartDelay, l.spec.Log)
		l.nodes[n.Name] = p
		if size := l.spec.DiskSize; size > 0 {
			if p.Disk, err = disk.New(n.Dir+".disk", n.Dir, size); err != nil {
				return err
			}
		}
		if l.spec.Names {
			if err := p.serveNames(l.hosts()); err != nil {
				return err
			}
		}
	}
	for _, p := range l.nodes {
		if l.spec.Faults != nil {
			if err := p.command.checkFaultSupport(); err != nil {
				return err
			}
		}
		if err := p.Start(); err != nil {
			return err
		}
	}
	return nil
}

// command returns a node's command.
func (l *Lab) command(n Node) Command {
	c := l.spec.Command(l.Plan, n).withDefaults(n)
	fault, own := l.spec.Faults[n.Name]
	if !own {
		fault = l.spec.Faults[""]
	}
	if fault != "" {
		c.Env = append(c.Env, faultVariable+"="+fault)
	}
	return c
}

func (l *Lab) startRouter() (err error) {
	l.router, err = wan.New(wan.Options{Sites: l.network.ends, Classes: l.spec.Classes, Seed: l.spec.Seed, MTU: mtu, Log: l.spec.Log})
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	l.stop, l.routed = stop, make(chan error, 1)
	go func() { l.routed <- l.router.Run(ctx) }()
	return nil
}

// Close kills the nodes, ends the database and the callers, and deletes the network.
// The directory stays. A second Close does nothing.
func (l *Lab) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.unweigh()
	var errs []error
	for _, p := range l.phones {
		errs = append(errs, p.Close())
	}
	clear(l.phones)
	for _, a := range l.access {
		if a.proxy != nil {
			errs = append(errs, a.proxy.Close())
		}
	}
	clear(l.access)
	l.closed = true
	for _, p := range l.nodes {
		p.Feed()
		p.Kill()
		if p.Names != nil {
			errs = append(errs, p.Names.Close())
			p.Names = nil
		}
	}
	if l.database != nil {
		errs = append(errs, l.database.close())
	}
	if l.stop != nil {
		l.stop()
		errs = append(errs, <-l.routed)
		l.stop = nil
	} else if l.network != nil {
		l.network.closeDevices()
	}
	if l.network != nil {
		errs = append(errs, l.network.close())
	}
	return errors.Join(errs...)
}

// ID is in the names of the lab's namespaces: `ip netns list` shows conclave-ID-...
func (l *Lab) ID() string { return l.network.set.ID() }

// Dir is where data and logs are.
func (l *Lab) Dir() string { return l.spec.Dir }

// WAN is the router between the sites, to impair, cut, heal and count.
func (l *Lab) WAN() *wan.Router { return l.router }

// DB is the database's servers, to kill, promote and restore; nil if the lab has no database.
func (l *Lab) DB() *Database { return l.database }

// Node finds the process of a node by its name, such as alpha-1.
func (l *Lab) Node(name string) (*Process, error) {
	if p := l.nodes[name]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("there is no node %q: there are %v", name, slices.Sorted(maps.Keys(l.nodes)))
}

// WaitReady waits until all nodes that run are ready.
func (l *Lab) WaitReady(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, p := range l.nodes {
		if p.Running() {
			group.Go(func() error { return p.WaitReady(ctx) })
		}
	}
	return group.Wait()
}

// Links are all directions between sites.
func (l *Lab) Links() (links []wan.Link) {
	for _, from := range l.Sites {
		for _, to := range l.Sites {
			if from.Name != to.Name {
				links = append(links, wan.Link{From: from.Name, To: to.Name})
			}
		}
	}
	return links
}

// Isolate cuts a site off from all others, in both directions.
func (l *Lab) Isolate(site string) error { return l.around(site, l.router.Cut) }

// Reconnect heals all cuts around a site.
func (l *Lab) Reconnect(site string) error { return l.around(site, l.router.Heal) }

func (l *Lab) around(site string, do func(wan.Link, string) error) error {
	if _, err := l.Site(site); err != nil {
		return err
	}
	for _, link := range l.Links() {
		if link.From == site || link.To == site {
			if err := do(link, ""); err != nil {
				return err
			}
		}
	}
	return nil
}

// Readdress gives a stopped node another address of its site for its next start. Plan keeps the original.
func (l *Lab) Readdress(ctx context.Context, name string, to netip.Addr) error {
	p, err := l.Node(name)
	if err != nil {
		return err
	}
	site, err := l.Site(p.Site)
	if err != nil {
		return err
	}
	if p.Running() || !site.Network.Contains(to) {
		return fmt.Errorf("give %s the address %v: it must not run, and the address must be of %v", name, to, site.Network)
	}
	if err := l.network.hosts[name].IP(ctx, "address flush dev eth0", fmt.Sprintf("address add %s dev eth0", netip.PrefixFrom(to, site.Network.Bits())),
		fmt.Sprintf("route add default via %s", site.Gateway)); err != nil {
		return fmt.Errorf("give %s the address %v: %w", name, to, err)
	}
	p.Address = to
	p.command = l.command(p.Node)
	return nil
}

// SetServiceAddress gives a node another service address for its next start, or none. Plan keeps the original.
func (l *Lab) SetServiceAddress(name string, to netip.Addr) error {
	p, err := l.Node(name)
	if err != nil {
		return err
	}
	n := p.Node
	n.ServiceAddress = to
	p.command = l.command(n)
	return nil
}

// Callers is the namespace in which callers of a site live, for SIPp and baresip, and
// for sockets of one's own.
func (l *Lab) Callers(site string) (*netns.Namespace, error) {
	if _, err := l.Site(site); err != nil {
		return nil, err
	}
	return l.network.callers[site], nil
}

// Run runs a program to its end in a site's callers' namespace, and returns its output. It is killed when ctx ends.
func (l *Lab) Run(ctx context.Context, site string, c Command) (string, error) {
	namespace, err := l.Callers(site)
	if err != nil {
		return "", err
	}
	cmd := c.build()
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := namespace.Start(cmd); err != nil {
		return "", fmt.Errorf("run %s at %s: %w", c.Path, site, err)
	}
	release := context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() }) // it may just have ended
	defer release()
	if err := cmd.Wait(); err != nil {
		return out.String(), fmt.Errorf("run %s at %s: %w\n%s", c.Path, site, err, out.String())
	}
	return out.String(), nil
}
