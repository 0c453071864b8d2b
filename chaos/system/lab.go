package system

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// LabOptions configure a scenario's lab.
type LabOptions struct {
	Scenario scenario.Scenario // its sites, its WAN, and the parts that its faults need
	Seed     uint64            // of the WAN's packet loss
	Dir      string            // for data and logs; it is made, and kept
	Program  string            // that the nodes run
	Flags    []string          // additional node flags
	Log      hclog.Logger
}

// Lab is a cluster of several sites on this machine.
type Lab struct {
	lab      *lab.Lab
	operator *lab.Operator
	store    *sql.DB
}

// diskSize is that of a node's own disk, in octets: more than a run needs.
const diskSize = 256 << 20

// restartDelay matches the unit file in deploy/debian.
const restartDelay = time.Second

// StartLab starts the nodes and waits until they are ready. The lab must be closed; when
// StartLab fails, nothing is left but its directory.
func StartLab(ctx context.Context, o LabOptions) (*Lab, error) {
	spec := lab.Spec{Database: o.Scenario.Servers.PrimaryAt(), Replica: o.Scenario.Servers.Replica,
		WAN: o.Scenario.WAN, Seed: o.Seed, Dir: o.Dir, RestartDelay: restartDelay, Log: o.Log,
		Public: o.Scenario.HasPublic(), ServiceAddresses: o.Scenario.ServiceAddresses, StandbySites: o.Scenario.StandbySites,
		TLS: slices.ContainsFunc(o.Scenario.Accesses(), func(a scenario.Access) bool { return a.Via == endpoint.TLS })}
	for _, s := range o.Scenario.Sites {
		spec.Sites = append(spec.Sites, lab.SiteSpec{Name: s.Name, Nodes: s.Nodes})
	}
	spec.Sites = append(spec.Sites, lab.SiteSpec{Name: scenario.Database}) // it has links even if no server is there
	for _, f := range o.Scenario.Faults {                                  // set up the parts that the faults need
		switch f.Kind {
		case scenario.Disk, scenario.PowerCut:
			spec.DiskSize = diskSize
		case scenario.Names:
			spec.Names = true
		}
	}
	if o.Scenario.Servers.Model == scenario.CockroachDB {
		spec.Cockroach = new(server.Cockroach)
	}
	flags := o.Flags
	if spec.DiskSize > 0 {
		flags = append([]string{"--recording-min-free", "16"}, flags...) // the default is more than the whole disk
	}
	spec, operator := lab.Cluster(spec, o.Program, flags...)
	l, err := lab.Start(ctx, spec)
	if err != nil {
		return nil, err
	}
	s := &Lab{lab: l, operator: operator, store: l.DB().Open()}
	s.store.SetMaxIdleConns(storeConnections)
	if err := s.makeNetworks(ctx, o.Scenario.Accesses()); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if err := errors.Join(l.WaitReady(ctx), exitedNode(l)); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// makeNetworks makes the access networks before any audio is measured. A trunk may call any site, so it allows two addresses of each.
func (s *Lab) makeNetworks(ctx context.Context, accesses []scenario.Access) error {
	var allowed []netip.Addr
	for _, site := range s.Sites() {
		for _, n := range site.Reachable(endpoint.Trunk) {
			allowed = append(allowed, n.SIP.Addr())
		}
	}
	for _, a := range accesses {
		_, err := s.lab.Access(ctx, a.From, a.Via)
		if err == nil && a.Via == endpoint.Trunk {
			err = s.lab.AllowTrunk(ctx, a.From, allowed...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Close ends the lab.
func (s *Lab) Close() error { return errors.Join(s.store.Close(), s.lab.Close()) }

// Sites are the lab's, without the locations that have no nodes.
func (s *Lab) Sites() (sites []Site) {
	for _, at := range s.lab.Sites {
		if len(at.Nodes) == 0 {
			continue
		}
		site := Site{Name: at.Name}
		for _, n := range at.Nodes {
			site.Nodes = append(site.Nodes, Node{n.Name, n.SIP(endpoint.UDP), n.SIP(endpoint.TCP), n.SIP(endpoint.TLS)})
		}
		sites = append(sites, site)
	}
	return sites
}

// Link changes the WAN.
func (s *Lab) Link(_ context.Context, state wan.State) error { return s.lab.WAN().Set(state) }

// Kill kills the node's processes.
func (s *Lab) Kill(_ context.Context, node string) error {
	p, err := s.lab.Node(node)
	if err == nil {
		p.Kill()
	}
	return err
}

// stopTime is far more than a node needs to hand over its calls.
const stopTime = time.Minute

// Stop sends SIGTERM. A node that does not end in time writes its goroutines into its log,
// is killed, and is an error.
func (s *Lab) Stop(ctx context.Context, node string) error {
	p, err := s.lab.Node(node)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stopTime)
	defer cancel()
	return p.Stop(ctx)
}

// Start starts the node's process.
func (s *Lab) Start(_ context.Context, node string, newDisk bool) error {
	p, err := s.lab.Node(node)
	if err != nil {
		return err
	}
	if newDisk {
		if err := p.Wipe(); err != nil {
			return err
		}
	}
	return p.Start()
}

// Freeze sends SIGSTOP or SIGCONT.
func (s *Lab) Freeze(_ context.Context, node string, on bool) error {
	p, err := s.lab.Node(node)
	switch {
	case err != nil:
		return err
	case on:
		return p.Pause()
	}
	return p.ResumeInBackground()
}

// Get asks from the node's own namespace.
func (s *Lab) Get(ctx context.Context, node, path string) ([]byte, error) {
	p, err := s.lab.Node(node)
	if err != nil {
		return nil, err
	}
	return p.Get(ctx, path)
}

// API connects from the callers' namespace of the node's site.
func (s *Lab) API(node string) admin.Client {
	p, err := s.lab.Node(node)
	if err != nil {
		return admin.Unavailable(err)
	}
	from, err := s.lab.Callers(p.Site)
	if err != nil {
		return admin.Unavailable(err)
	}
	return admin.New(p.URL(), s.operator.Token(), from.DialContext)
}

// Phone is in one of the lab's access networks.
func (s *Lab) Phone(ctx context.Context, location string, kind endpoint.Kind) (caller.Options, error) {
	return s.lab.PhoneOptions(ctx, location, kind)
}

// Listen opens a TCP port that the nodes can reach, at a site or at the public location.
func (s *Lab) Listen(ctx context.Context, location string) (net.Listener, error) {
	a, err := s.lab.Access(ctx, location, endpoint.UDP)
	if err != nil {
		return nil, err
	}
	return a.Namespace.ListenTCP(netip.AddrPortFrom(a.Address, 0))
}

// Callers is the site's whole network.
func (s *Lab) Callers(site string) netip.Prefix {
	at, err := s.lab.Site(site)
	if err != nil {
		return netip.Prefix{}
	}
	return netip.PrefixFrom(at.Callers, 16).Masked()
}

// Store is the lab's database, at whichever server is the primary.
func (s *Lab) Store() *sql.DB { return s.store }

// Logs reads the files that the nodes write.
func (s *Lab) Logs(_ context.Context, since time.Time) (all []history.LogLine, err error) {
	for _, n := range s.lab.Nodes() {
		lines, err := readLogFile(n.Name, n.Dir+".log", since)
		if err != nil {
			return nil, err
		}
		all = append(all, lines...)
	}
	return all, nil
}

// Rooms returns nil, because a run creates its own.
func (*Lab) Rooms() []Room { return nil }

// exitedNode returns the error of a node that has refused to start, as one of an older release does with a flag that it lacks.
func exitedNode(l *lab.Lab) error {
	for _, n := range l.Nodes() {
		if p, err := l.Node(n.Name); err == nil && !p.Running() {
			log, _ := os.ReadFile(p.Log)
			lines := strings.Split(strings.TrimSpace(string(log)), "\n")
			i := max(0, slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "conclave: ") }))
			return fmt.Errorf("node %s has exited at its start: %s; see %s", p.Name, lines[i], p.Log)
		}
	}
	return nil
}
