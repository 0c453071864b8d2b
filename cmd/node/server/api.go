package server

import (
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/httpserver"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/cmd/node/clustering"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/version"
)

// newAPI wires the REST API.
func (n *Node) newAPI(connections *httpserver.Connections) http.Handler {
	conferences := n.everywhere()
	return api.New(api.Config{
		Store:    n.apiStore(),
		Database: n.database,
		Copy:     n.reader,
		Journal:  n.journal,
		Rewinds:  n.store.Checkpoints(),
		Replay:   n.journal.Replay(),

		Coherence: n.coherence,
		Leases:    n.leases,
		Ledger:    billing.NewLedger(n.journal.Direct(), n.clock),
		Losses:    billing.NewLosses(n.retainedStore(), n.clock, n.logger.Named("billing")),

		Focus:  func(at store.Place) api.Focus { return conferences.At(at) },
		Hosted: n.host.Hosted,
		Nodes:  conferences,
		Media:  peers.NewQualities(n.run.Place, n.calls.Members, n.foci()),
		Files:  n.files(),
		Copies: n.copies.library,

		Inviter:     n.calls.Dialer,
		Phones:      n.calls.Registrar,
		Switchboard: n.control, BlockWait: api.BlockWait,
		TestCalls: n.tests,
		Trunks:    n.trunks,
		Carriers:  n.desk,
		Codecs:    api.Codecs(n.codecs),

		Cluster:     n.apiCluster(),
		OfficeState: n.office.State,
		Mailboxes:   n.office.Mailboxes,
		Groups:      n.office.Groups,
		Presence:    n.office.Presence,

		PhoneServer:      n.phoneServer(),
		CustomerSIPUsers: n.config.CustomerSIPUsers,
		Speech:           n.speech.Configured(),
		Captions:         n.host.CheckCaptions,

		Events:   n.events,
		Sockets:  n.sockets,
		Clients:  n.clients,
		Webhooks: n.reach(),
		Mail:     n.mail,

		Open:     n.config.TrustsLoopback(),
		Guard:    n.guard,
		Provider: n.provider,
		LinkKeys: n.links,

		Admitted:       connections.Authenticated,
		KeepAlive:      connections.KeepAlive,
		Workers:        n.parsers,
		ProcessorShare: n.customerShare,
		Crowded:        n.garbage.Crowded,

		Place:     n.run.Place,
		Realm:     n.config.Realm,
		Country:   n.country,
		PortalURL: strings.TrimSuffix(n.config.PortalURL, "/"),
		HTTPS:     n.https != nil,
		Proxied:   len(n.proxies) > 0,
		Clock:     n.clock,
		Logger:    n.logger.Named("api"),
	})
}

// apiCluster is the cluster, or a stand-in for a single node.
func (n *Node) apiCluster() api.Cluster {
	if n.cluster != nil {
		return n.cluster.API
	}
	self := func() v1.Node {
		return v1.Node{Site: n.run.Site, Node: n.run.Node, Since: n.run.StartedAt, Version: version.Number(),
			SIP: n.sip.Addrs()[0].Addr.String(), HTTP: n.web.Addr().String(),
			Participants: n.host.Load().Seats, Capacity: n.config.MaxParticipants}
	}
	return api.NewAlone(self, n.status, func(draining bool) { n.drain(clustering.Drain{On: draining}) }, n.history.From)
}

// everywhere reaches the conferences of all nodes.
func (n *Node) everywhere() *peers.Everywhere {
	return peers.NewEverywhere(n.run.Place, api.NewLocalFocus(n.host), n.calls.Members, n.foci(), func() (all []store.Place) {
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

// apiStore is the store, except that tokens are also checked against the local replica. So conferences can be controlled
// while the database is unavailable.
type apiStore struct {
	*sqlstore.Store
	copied  *replica.Reader
	exports sqlstore.Exports
	confirm func(context.Context) error
}

func (n *Node) apiStore() apiStore {
	return apiStore{n.store, n.reader, n.store.Exports(n.journal.Direct().KeepBatch), n.failover.AwaitConfirmation}
}

func (s apiStore) NewXDRs(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.exports.NewXDRs(ctx, sc, f, p)
}

func (s apiStore) NewCorrections(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	return s.exports.NewCorrections(ctx, sc, f, p)
}

func (s apiStore) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	return s.copied.TokenByHash(ctx, hash)
}

// BeginSession refuses a password that was checked against a database that has lost its change.
func (s apiStore) BeginSession(ctx context.Context, by store.Person, t store.APIToken) error {
	if err := s.confirm(ctx); err != nil {
		return err
	}
	return s.Store.BeginSession(ctx, by, t)
}
