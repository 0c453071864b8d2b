package clustering

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/focus/invitetoken"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/raftlink"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rollcall"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/cluster/trust"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/admin"
	"github.com/conclave-voice/conclave/sites/probe"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

// Open binds the ports and starts looking for the other nodes, without waiting for them. The caller must Close the result.
func Open(config Config, run store.NodeRun, epochs sites.Epochs, clock clockwork.Clock, logger hclog.Logger) (*Cluster, error) {
	bundle, err := openBundle(config.Dir)
	if err != nil {
		return nil, err
	}
	c := &Cluster{bundle: bundle, incarnation: uint64(run.Incarnation), logger: logger, clock: clock}
	if c.config, err = config.check(run.Node); err != nil {
		return nil, err
	}
	b := builder{c}
	for _, step := range []func() error{b.openNetwork, b.openProber, b.openRaft} {
		if err := step(); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	c.inviteTokens = invitetoken.New(run.Place, bundle.HandoverKeys, clock)
	c.custody = custody.New(custody.Config{Self: registry.Instance{Node: c.View.Self().Node, Incarnation: c.incarnation},
		Group: c.group, Sealer: c.encryption.Sealer, Takers: c.FailoverTargets, Ask: c.failover().Transfer,
		Placement: callflow.PlacementOf, Serves: config.Service.Has,
		Gather: custody.DefaultGather, Clock: clock, Logger: logger.Named("custody")})
	c.API = API{Collector: clusterstatus.NewCollector(c.reporter(), c.client), Admin: b.newAdmin(), bundle: bundle, view: c.View}
	c.Credentials = b.newTrust()
	c.liveness = standby.NewLiveness(c.View, c.gossip.LastHeard, clock)
	c.locator = sites.NewCluster(sites.Config{Self: run.Place, Incarnation: c.incarnation, Registry: c.group, Peers: c.foci,
		Epochs: epochs, Nodes: c.Candidates, Reachable: c.Usable, Welcomes: c.prober.Welcomes, Established: c.prober.Established,
		Mixers: c.mixers, Learn: c.Admin.Poll, StandIn: c.liveness.StandIn,
		Returning: func(site string) bool { return c.prober.Verdict(site) == reach.Returning },
		HasQuorum: func() bool { return c.Raft().Leader != "" }, Clock: clock, Logger: logger.Named("sites")})
	return c, nil
}

// codes are the errors that keep their identity across RPC.
func codes() rpc.Codes {
	list := peers.Codes()
	list["not-found"], list["invalid"], list["no-quorum"] = store.ErrNotFound, store.ErrInvalid, raftgroup.ErrNoQuorum
	list["not-now"], list["no-funds"] = membership.ErrNotNow, store.ErrInsufficientFunds
	list["outage"] = billing.ErrOutage
	list["no-call"], list["call-not-now"], list["call-unsure"] = callinfo.ErrNoCall, callinfo.ErrNotNow, callinfo.ErrUnsure
	return list
}

// builder has the steps of Open. Each relies on the parts that the steps before it have set.
type builder struct{ *Cluster }

// openNetwork starts gossip and prepares RPC.
func (b builder) openNetwork() (err error) {
	config, self := b.config, b.bundle.Identity()
	if b.listener, err = config.listen("RPC", portRPC); err != nil {
		return err
	}
	b.gossip, err = gossip.Start(gossip.Config{
		Cluster: self.Cluster, Site: self.Site, Node: self.Node, Incarnation: b.incarnation, Role: config.role, Version: config.Version,
		Addresses: gossip.Addresses{SIP: config.SIP, RPC: config.at(portRPC).String(), HTTP: config.HTTP},
		Local:     gossip.PoolConfig{Bind: config.at(portLocalGossip), Timing: config.Timing.localGossip()},
		Wide:      gossip.PoolConfig{Bind: config.at(portWideGossip), Seeds: config.seeds, Timing: config.Timing.wideGossip()},
		Keys:      b.bundle.GossipKeys(), SeedFile: config.seedFile(), Network: config.Network.Gossip, Logger: b.logger})
	if err != nil {
		return fmt.Errorf("--cluster %s, --join %q: %w", config.Address, config.Join, err)
	}
	b.View = membership.New(self, b.gossip)
	b.client = rpc.NewClient(b.bundle, b.View.RPCAddress, codes(), config.Network.Dialer)
	b.bulk = rpc.NewClient(b.bundle, b.View.RPCAddress, codes(), config.Network.Dialer)
	b.server = rpc.NewServer(codes(), b.logger.Named("rpc"))
	b.server.Admit, b.server.Reconnected = b.View.CheckPeer, b.client.Reconnect
	return nil
}

func (b builder) openProber() (err error) {
	interval, thresholds := b.config.Timing.probes()
	remote := probe.RPC{View: b.View, Client: b.client}
	b.prober, err = probe.New(probe.Config{Site: b.View.Self().Site, Members: remote.Members, Ping: remote.Ping,
		ThirdParty: remote.ThirdParty, Interval: interval, Reach: thresholds, Clock: b.clock, Logger: b.logger})
	if err != nil {
		return err
	}
	b.Map = topology.Map{View: b.View, Verdicts: b.prober}
	b.foci = peers.NewClient(b.View.Self().Cluster, b.client, b.Map)
	return nil
}

func (b builder) openRaft() error {
	b.encryption = b.newEncryption() // first, because Raft replays encrypted events when it starts
	listener, err := b.config.listen("Raft", portRaft)
	if err != nil {
		return err
	}
	link := b.raftLink()
	b.group, err = raftgroup.Start(raftgroup.Config{
		Node: b.View.Self().Node, Incarnation: b.incarnation, Addresses: []string{b.config.at(portRPC).String()},
		Dir: b.config.raftDir(), Listener: listener, Dialer: b.config.Network.Dialer, Seeds: b.config.founders,
		ServerTLS: b.bundle.ServerTLS(b.admitToRaft), ClientTLS: b.bundle.ClientTLS(b.admitToRaft),
		Forwarder: link, Live: link.Live, Announce: link.Announce,
		Events: events.Decrypt(b.encryption.Sealer, b.config.Events, b.logger), RunEnded: b.config.RunEnded,
		Timing: b.config.Timing.raft(), Logger: b.logger.Named("raft")})
	if err != nil {
		return fmt.Errorf("the site's Raft group: %w", err)
	}
	return nil
}

func (b builder) raftLink() raftlink.Link {
	return raftlink.Link{View: b.View, Gossip: b.gossip, Client: b.client, Logger: b.logger}
}

func (b builder) newAdmin() *admin.Admin {
	return admin.New(admin.Config{Dir: b.config.DataDir, RaftDir: b.config.raftDir(), Bundle: b.bundle, View: b.View, Gossip: b.gossip,
		Client: b.client, Group: b.group, Prober: b.prober, RaftMembers: b.raftLink().Live, DrainChanged: b.config.Draining, Standby: b.config.Standby,
		CanStandBy: func(site string) bool { return b.Usable(site) && b.locator.Home(site) == site }, Clock: b.clock, Logger: b.logger})
}

func newRollCall(c *Cluster) *rollcall.Caller {
	return rollcall.New(rollcall.Config{Gossip: c.gossip, View: c.View, Client: c.client, Server: c.server,
		Interval: c.config.Timing.wideGossip().ProbeInterval, Clock: c.clock})
}

func (b builder) newTrust() *trust.Manager {
	missing := func(ctx context.Context) (list []netip.AddrPort) {
		for _, a := range b.gossip.Missing(ctx) {
			list = append(list, otherPort(a, portWideGossip, portRPC))
		}
		return list
	}
	return trust.New(trust.Config{Bundle: b.bundle, View: b.View, Client: b.client, Gossip: b.gossip, Missing: missing,
		Dialer: b.config.Network.Dialer, Disconnect: b.group.CutOff, ListsChanged: b.Admin.Apply, Clock: b.clock, Logger: b.logger})
}

func (c *Cluster) reporter() clusterstatus.Reporter {
	return clusterstatus.Reporter{View: c.View, Group: c.group, Prober: c.prober, Status: c.config.Status, History: c.config.History,
		Encryption: func() clusterstatus.EncryptionReport {
			return clusterstatus.EncryptionReport{SIP: c.config.SIP, Problems: c.encryption.Problems()}
		}}
}

// dialerAt connects from a node's cluster address.
func dialerAt(a netip.AddrPort) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: a.Addr().AsSlice()}}
}
