package standby

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodCopy     = "standby.copy"
	methodWitness  = "standby.witness"
	methodAdopt    = "standby.adopt"
	methodOffer    = "standby.offer"
	methodPoll     = "standby.poll"
	methodHosts    = "standby.hosts"
	methodHandBack = "standby.handback"
)

// rpcTimeout bounds a request that no decision waits for.
const rpcTimeout = 5 * time.Second

// Cluster is the node's place in its cluster.
type Cluster struct {
	topology.Map
	Client   *rpc.Client
	Server   *rpc.Server
	Group    *raftgroup.Group
	Sealer   *envelope.Sealer
	Custody  *custody.Custody
	Liveness *Liveness
	// SiteTimeout is the silence after which another site counts as down.
	SiteTimeout time.Duration
}

// Config is what a Service depends on.
type Config struct {
	Cluster
	// Site is this site's standby site, or "". With AddressesFollow, that takes the service addresses too.
	Site            string
	AddressesFollow bool

	Node      *call.Node
	Calls     custody.Calls
	Bindings  *registrar.Table
	Addresses *serviceaddress.Keeper
	Notifier  *notifier.Service
	// EndBridge is member.Service.EndBridge.
	EndBridge func(*call.Checkpoint)
	// Accepts reports whether this node takes calls.
	Accepts func() bool
	// Probe sends OPTIONS. It returns nil or a *signaling.StatusError if there is a response.
	Probe func(context.Context, signaling.NextHop) error
	// ProbeDialog is signaling.DialogState.Probe.
	ProbeDialog func(context.Context, signaling.DialogState) (status int, err error)
	// Heartbeat returns the last one that the database has of a node.
	Heartbeat func(ctx context.Context, node string) (time.Time, error)
	Clock     clockwork.Clock
	Logger    hclog.Logger
}

// Service is a node's part as a member of a protected site, of a standby site, and as a witness.
type Service struct {
	Adopter *Adopter
	Guard   *Guard // nil without Config.Site

	config   *Config
	receiver *receiver
}

// New registers the RPC methods. Call Run.
func New(c Config) *Service {
	s := &Service{config: &c, Adopter: newAdopter(&c)}
	s.receiver = &receiver{Config: &c, replicas: map[string]*replica{}}
	if c.Site != "" {
		s.Guard = newGuard(&c)
	}
	rpc.Handle(c.Server, methodCopy, s.receiver.receive)
	rpc.Handle(c.Server, methodWitness, s.receiver.testify)
	rpc.Receive(c.Server, methodAdopt, s.Adopter.serveAdopt)
	rpc.Receive(c.Server, methodHandBack, s.config.serveHandBack)
	rpc.Handle(c.Server, methodOffer, s.Adopter.serveOffer)
	rpc.Handle(c.Server, methodPoll, s.servePoll)
	rpc.Handle(c.Server, methodHosts, func(_ context.Context, _ certs.Identity, room store.RoomID) (bool, error) {
		return s.Adopter.hosts(room), nil
	})
	return s
}

// Run does the node's part until ctx is done.
func (s *Service) Run(ctx context.Context) error {
	var parts sync.WaitGroup
	if s.Guard != nil {
		parts.Go(func() { s.Guard.run(ctx) })
		parts.Go(func() { (&sender{Config: s.config}).run(ctx) })
	}
	parts.Go(func() { s.config.handBackSubscriptions(ctx) })
	s.receiver.run(ctx)
	parts.Wait()
	return nil
}

// servePoll notes the sign of life first. So a takeover that begins later withdraws, and an earlier one is in the answer.
func (s *Service) servePoll(_ context.Context, peer certs.Identity, after cursor) (pollAnswer, error) {
	c := s.config
	s.Adopter.hear(peer.Site)
	a := pollAnswer{page: s.Adopter.results.since(peer.Site, after), Copy: s.receiver.report(peer.Site), Room: c.room(),
		Addresses: c.Addresses.AdoptedFrom(peer.Site)}
	if c.Group.Status().Leader != "" {
		for _, m := range c.View.LiveAt(c.self().Site) {
			a.Nodes = append(a.Nodes, m.Node)
		}
	}
	return a, nil
}

// Unlimited is the room of a node or a site that has no limit of calls or participants.
const Unlimited = -1

// room returns how many more callers this node's settings allow.
func (c *Config) room() int {
	self, _ := c.View.Find(c.self().Site, c.self().Node)
	if !c.Accepts() || c.Node.Refusal() != "" || self.Role == gossip.RoleProcessing {
		return 0
	}
	var left []int
	if limit := c.Node.Limits.MaxCalls; limit > 0 {
		left = append(left, limit-c.Node.Calls.Len())
	}
	if self.Load.Capacity > 0 {
		left = append(left, int(self.Load.Capacity)-int(self.Load.Participants))
	}
	if left == nil {
		return Unlimited
	}
	return max(0, slices.Min(left))
}

func (c *Cluster) self() certs.Identity { return c.View.Self() }

// nodesAt returns a site's nodes by name, the live ones first. After a partition, gossip finds a node later than an RPC does.
func (c *Cluster) nodesAt(site string) (list []gossip.Member) {
	var dead []gossip.Member
	for _, m := range slices.SortedFunc(slices.Values(c.View.Members()), func(a, b gossip.Member) int { return cmp.Compare(a.Node, b.Node) }) {
		switch {
		case m.Site != site || m.Left:
		case m.Alive:
			list = append(list, m)
		default:
			dead = append(dead, m)
		}
	}
	return append(list, dead...)
}

// witnessesPerSite nodes of a third site are asked, in case one has just failed.
const witnessesPerSite = 3

func (c *Cluster) witnessesAt(site string) []gossip.Member {
	nodes := c.nodesAt(site)
	return nodes[:min(len(nodes), witnessesPerSite)]
}

// thirdSites returns the reachable sites besides this one and its standby site.
func (c *Config) thirdSites() (list []string) {
	for site := range c.View.OtherSites() {
		if site != c.Site && !c.Cut(site) {
			list = append(list, site)
		}
	}
	slices.Sort(list)
	return list
}
