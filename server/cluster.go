package server

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/overload"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// locator finds the focus of conferences, and is notified when one ends.
type locator interface {
	callflow.Locator
	Release(room store.RoomID, epoch uint64)
}

// openCluster joins the cluster, if the node is to be in one.
func (n *Node) openCluster(context.Context) (err error) {
	if n.config.ClusterDir == "" {
		n.locator = sites.NewSingle(n.run.Place, n.run.Incarnation)
		return nil
	}
	config := n.config.clustering(n.checked)
	config.Draining, config.Status, config.History = n.drain, n.status, n.history.From
	config.Events, config.RunEnded = n.integrations.Events.Applied, n.integrations.Events.RunEnded
	config.Directory, config.Service = n.storage.Store, &n.service
	if err := os.MkdirAll(config.DataDir, 0o700); err != nil {
		return fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	if n.cluster, err = clustering.Open(config, n.run, n.storage.Epochs(), n.clock, n.logger); err != nil {
		return err
	}
	n.locator = n.cluster.Locator()
	return n.opened(n.cluster, nil)
}

// serveCluster offers the call core to the other nodes.
func (n *Node) serveCluster(context.Context) error {
	if n.cluster == nil {
		return nil
	}
	here := backend.NewLocalFocus(n.host)
	orders := backend.NewRemoteCommands(n.storage.ForAPI(), here, n.clock)
	n.cluster.Serve(callServices{peers.HostingOf(n.calls), n.calls}, here, orders)
	n.cluster.ServeMixing(n.host, n.audio.Links)
	n.cluster.ShareGuesses(n.guard)
	n.cluster.SharePhones(phonerpc.PhonesOf(n.calls))
	n.cluster.Carriers().Join(n.carrierTracker.Trends, n.carrierTracker.AnswerRatios)
	n.cluster.ShareCalls(n.control, n.control.Board(), orders)
	n.recordings.Serve(orders.WithSIPUsers(auth.SIPUsers{
		Directory: n.storage.Reader, Realm: n.config.Calls.Realm, Keys: n.links, SignOuts: websession.NewSignOuts(n.office.State),
	}))
	n.cluster.ShareClients(n.integrations.Clients)
	n.cluster.ShareEvents(n.integrations.Events)
	n.captures.Join(n.cluster.Captures())
	n.storage.Coherence.Join(n.cluster.Coherence())
	return errors.Join(n.storage.Mirror.Join(n.cluster.Coherence(), n.storage.Journal.Copies()), n.openCallFailover(n.checked))
}

// callServices is the RPC server's view of the call core.
type callServices struct {
	peers.Hosting
	custody.Calls
}

// seats is the load that the node advertises.
func (n *Node) seats() int {
	seats := n.host.Load().Seats
	if n.audio.Overloaded() || n.audio.HasGaps() || n.storage.Full() != nil {
		return overload.AdvertisedSeats(seats, n.config.Calls.MaxParticipants)
	}
	return seats
}

// superseded is called when a conference opened without a store query has lost to a higher epoch. In a cluster its callers look up the
// focus again, which yields an epoch that the store accepts.
func (n *Node) superseded(c store.Conference) {
	running, err := n.host.Conference(c.ID)
	if err != nil || running.Leaving() {
		return
	}
	n.logger.Warn("conference superseded: the database knows a higher epoch of its room",
		"conference", c.ID, "room", c.RoomID, "epoch", c.Epoch)
	if n.cluster != nil {
		n.host.Supersede(c.RoomID, c.Kind, c.Epoch+1)
	} else if err := running.Do(conference.Command{Verb: conference.End, By: conference.By{API: "superseded"}}); err != nil {
		n.logger.Debug("the conference has ended already", "conference", c.ID, "error", err)
	}
}

// clusterMetrics registers the node's cluster metrics.
func (n *Node) clusterMetrics(gauge, counter component.Metric) {
	gauge("raft_leading", "1 at the node that leads its site's Raft group.", func() float64 { return component.Flag(n.cluster.Raft().Leading) })
	gauge("raft_term", "Term of the site's Raft group; it grows with each election.",
		func() float64 { return float64(n.cluster.Raft().Term) })
	gauge("raft_voters", "Nodes that vote in the site's Raft group.", func() float64 { return float64(len(n.cluster.Raft().Voters)) })
	counter("raft_entries_total", "Entries committed to the site's Raft log.", func() float64 { return float64(n.cluster.Raft().Commit) })
	counter("raft_bytes_total", "Size of the Raft log entries applied here.", func() float64 { return float64(n.cluster.Raft().AppliedBytes) })
	counter("rpc_requests_total", "RPCs from other nodes, including pings.", func() float64 { return float64(n.cluster.RPCsServed()) })
	counter("handovers_refused_total", "INVITEs that claimed to be forwarded by another node, without a valid inter-node token.",
		func() float64 { return float64(n.calls.Focus.RefusedTokens()) })
	n.encryptionMetrics(gauge)
	n.moving.Metrics(gauge, counter)
}
