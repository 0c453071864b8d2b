package clustering

import (
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/callflow/trunk/trend"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftlink"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/screening/lockouts"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
)

// Calls are the calls of this node.
type Calls interface {
	peers.Hosting
	custody.Calls
}

// Serve registers the RPC methods that every node has. Call it before Run.
func (c *Cluster) Serve(calls Calls, conferences peers.Conferences, users Users) {
	peers.Serve(c.server, calls, c.locator)
	custody.Serve(c.server, c.bundle, c.custody, calls)
	peers.ServeConferences(c.server, conferences, users)
	raftlink.Serve(c.server, c.bundle, c.group)
	c.Admin.Serve(c.server, users.MayRun)
	c.Credentials.Serve(c.server)
	c.prober.Serve(c.server)
	c.reporter().Serve(c.server)
}

// Mixing is this node's part in conferences whose focus is another node; a conference.Host.
type Mixing interface {
	peers.Mixing
	Mixers(store.RoomID) []store.Place
}

// ServeMixing accepts roster updates and media links.
func (c *Cluster) ServeMixing(host Mixing, voices *link.Hub) {
	peers.ServeMixing(c.server, host, voices)
	c.mixing.Store(&host)
}

// ServeVideo accepts video links.
func (c *Cluster) ServeVideo(links *link.Hub) { peers.ServeVideo(c.server, links) }

// ServeCaptions accepts the captions of other nodes' speakers.
func (c *Cluster) ServeCaptions(pages *captions.Service) { peers.ServeCaptions(c.server, pages) }

// mixers lists the nodes known to have callers in a room's conference.
func (c *Cluster) mixers(room store.RoomID) []store.Place {
	if host := c.mixing.Load(); host != nil {
		return (*host).Mixers(room)
	}
	return nil
}

// ServeRecordings lets users of other nodes read this node's recordings.
func (c *Cluster) ServeRecordings(archive peers.Archive, users Users) {
	peers.ServeRecordings(c.server, archive, users)
}

// ShareCalls lets other nodes list and control this node's calls.
func (c *Cluster) ShareCalls(local control.Node, board *control.Board, users Users) {
	control.Serve(c.server, local, users.MayControl)
	control.ServeClaims(c.server, board)
}

// ShareClients lets calls reach the applications that have connected to other nodes.
func (c *Cluster) ShareClients(hub *tunnel.Hub) {
	hub.Join(tunnel.Cluster{Topology: c.Map, Client: c.client}, c.server)
}

// Switchboards reaches the calls of other nodes.
func (c *Cluster) Switchboards() control.Cluster {
	return control.Remote{Topology: c.Map, Client: c.client, Group: c.group}
}

// ShareEvents connects a hub to the cluster. Config.Events must be its Applied.
func (c *Cluster) ShareEvents(hub *events.Hub) {
	hub.Join(events.Stream{Topology: c.Map, Client: c.client, Group: c.group, Sealer: c.encryption.Sealer,
		Run: events.NodeRun{Node: c.View.Self().Node, Incarnation: c.incarnation}})
	events.Serve(c.server, hub)
}

// ShareGuesses shares lockouts after wrong access codes and passwords with the other nodes.
func (c *Cluster) ShareGuesses(g *screening.Guard) {
	c.lockouts = &lockouts.Replicator{Guard: g, View: c.View, Client: c.client, Clock: c.clock, Logger: c.logger}
	c.lockouts.Serve(c.server)
}

// SharePhones shares SIP registrations with the other nodes.
func (c *Cluster) SharePhones(phones phonerpc.Phones) {
	c.bindings = &phonerpc.BindingReplicator{Table: phones.Bindings(), Incarnation: c.incarnation, Topology: c.Map, Client: c.client,
		Clock: c.clock}
	c.bindings.Serve(c.server, c.bundle)
	c.Registrars().Serve(c.server, phones)
}

// Registrars reaches the phones that are registered at other nodes.
func (c *Cluster) Registrars() phonerpc.Registrars {
	return phonerpc.Registrars{Topology: c.Map, Client: c.client, Role: c.config.role, Holder: c.holder, Clock: c.clock, Logger: c.logger}
}

// Office connects the office features to the other nodes.
func (c *Cluster) Office() *phonerpc.Office {
	return &phonerpc.Office{Topology: c.Map, Client: c.client, Server: c.server, Clock: c.clock}
}

// Carriers lets nodes add up their figures of carriers.
func (c *Cluster) Carriers() trend.Cluster {
	return trend.Cluster{Topology: c.Map, Client: c.client, Server: c.server}
}

// Captures connects SIP captures on demand to the other nodes.
func (c *Cluster) Captures() ondemand.Cluster {
	return ondemand.Cluster{View: c.View, Reachable: c.Map.Reachable, Client: c.client, Server: c.server}
}

// Leasing lets nodes recall one another's leases.
func (c *Cluster) Leasing() lease.Peers {
	return lease.Peers{View: c.View, Client: c.client, Server: c.server, Reachable: c.Reachable}
}

// Coherence lets nodes announce their changes and collect one another's records.
func (c *Cluster) Coherence() coherence.Cluster {
	return coherence.Cluster{View: c.View, Client: c.client, Server: c.server, Reachable: c.Reachable}
}

// CallUsage lets the nodes of the site add up an account's calls during a database outage.
func (c *Cluster) CallUsage() billing.SitePeers {
	return billing.SitePeers{View: c.View, Client: c.client, Server: c.server}
}

// Copying replicates recordings and the files of chats between nodes.
type Copying struct {
	peers.Replication
	cluster *Cluster
}

// Copying returns this node's.
func (c *Cluster) Copying() Copying {
	expectsPeers := len(c.config.seeds) > 0 || len(c.config.founders) > 1
	return Copying{peers.Replication{Topology: c.Map, Client: c.client, Bulk: c.bulk, ExpectsPeers: expectsPeers}, c}
}

// ChatFiles lets nodes read one another's.
func (p Copying) ChatFiles() *peers.ChatFiles {
	return peers.NewChatFiles(p.Replication, p.cluster.server)
}

// Stores reports whether this node may keep files of other nodes' recordings. An edge faces the internet, so it may not.
func (p Copying) Stores() bool { return p.cluster.config.role != gossip.RoleEdge }

// Serve has disk accept replicas, and library and films serve users of other nodes.
func (p Copying) Serve(disk *copies.Disk, library peers.Library, films *film.Maker, users Users) {
	peers.ServeFilms(p.cluster.server, films, users)
	peers.ServeCopies(p.cluster.server, library, users)
	peers.ServeReplication(p.cluster.server, disk)
}
