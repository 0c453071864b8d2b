package server

import (
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/nodes"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/version"
)

// newAPI wires the REST API.
func (n *Node) newAPI() http.Handler {
	conferences := n.everywhere()
	return api.New(backend.Config{
		Store:    n.storage.ForAPI(),
		Database: n.storage.Database,
		Copy:     n.storage.Reader,
		Journal:  n.storage.Journal,
		Rewinds:  n.storage.Store.Watermarks(),
		Replay:   n.storage.Journal.Replay(),

		Coherence: n.storage.Coherence,
		Leases:    n.charging.Leases,
		Ledger:    billing.NewLedger(n.storage.Journal.Direct(), n.clock),
		Losses:    billing.NewLosses(n.storage.Retained(), n.clock, n.logger.Named("billing")),

		Focus:  func(at store.Place) backend.Focus { return conferences.At(at) },
		Hosted: n.host.Hosted,
		Nodes:  conferences,
		Media:  peers.NewQualities(n.run.Place, n.calls.Members, n.foci()),
		Files:  n.recordings.Files, Recordings: n.recordings.Services,

		Inviter:     n.calls.Dialer,
		Phones:      n.phoneServices(),
		Switchboard: n.control, BlockWait: accounts.BlockWait,
		TestCalls: n.tests,
		Trunks:    n.trunks,
		Carriers:  n.carrierTracker,
		Codecs:    nodes.Codecs(n.audio.Codecs),
		Languages: n.prompts.Languages,

		Captures:    n.captures,
		Cluster:     n.apiCluster(),
		OfficeState: n.office.State,
		Mailboxes:   n.office.Mailboxes,
		Groups:      n.office.Groups,
		Presence:    n.office.Presence,

		PhoneServer:      n.phoneServer(),
		CustomerSIPUsers: n.config.Calls.CustomerSIPUsers,
		Speech:           n.checked.speech.Configured(),
		Captions:         n.host.CheckCaptions,

		Events:   n.integrations.Events,
		Sockets:  n.web.Sockets,
		Clients:  n.integrations.Clients,
		Webhooks: n.integrations.Reach,
		Mail:     n.integrations.Mail,

		Open:     n.config.Web.TrustsLoopback(),
		Guard:    n.guard,
		Provider: n.web.Provider,
		LinkKeys: n.links,

		PersonalData:   n.storage.PersonalData,
		Connections:    n.web.Connections,
		Workers:        n.integrations.Parsers,
		ProcessorShare: n.audio.CustomerShare,

		Place:        n.run.Place,
		Realm:        n.config.Calls.Realm,
		OffersSHA256: slices.Contains(n.checked.digest, "SHA-256"),
		Country:      n.checked.country,
		PortalURL:    strings.TrimSuffix(n.config.Web.PortalURL, "/"),
		HTTPS:        n.web.HTTPS != nil,
		Proxied:      len(n.web.Proxies) > 0,
		Clock:        n.clock,
		Logger:       n.logger.Named("api"),
	})
}

// clusterAPI completes the cluster's API with the part that needs the database.
type clusterAPI struct {
	clustering.API
	node *Node
}

func (c clusterAPI) Supports(feature membership.Feature) error {
	return c.node.storage.Supports(c.node.cluster.View, feature)
}

// apiCluster is the cluster, or a stand-in for a single node.
func (n *Node) apiCluster() backend.Cluster {
	if n.cluster != nil {
		return clusterAPI{n.cluster.API, n}
	}
	self := func() v1.Node {
		return v1.Node{Site: n.run.Site, Node: n.run.Node, Since: n.run.StartedAt, Version: version.Number(),
			SIP: n.sip.Addrs()[0].Addr.String(), HTTP: n.web.Addr().String(),
			Participants: n.host.Load().Seats, Capacity: n.config.Calls.MaxParticipants}
	}
	return backend.NewStandalone(self, n.status, func(draining bool) { n.drain(clustering.Drain{On: draining}) }, n.history.From)
}

// everywhere reaches the conferences of all nodes.
func (n *Node) everywhere() *peers.Everywhere {
	return peers.NewEverywhere(n.run.Place, backend.NewLocalFocus(n.host), n.calls.Members, n.foci(), func() (all []store.Place) {
		for _, m := range n.apiCluster().Nodes() {
			all = append(all, store.Place{Site: m.Site, Node: m.Node})
		}
		return all
	})
}

// foci is the RPC client for other nodes; nil on a single node.
func (n *Node) foci() *peers.Client {
	if n.cluster == nil {
		return nil
	}
	return n.cluster.Foci()
}
