package backend

import (
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// Config holds the API's dependencies and settings.
type Config struct {
	Store Store
	// Database tracks whether the store is available.
	Database  *Database
	Ledger    Ledger
	Leases    Leases // may be nil
	Losses    Losses
	Coherence Coherence // may be nil
	// Focus returns the command interface of the conferences that a node hosts.
	Focus func(node store.Place) Focus
	// Hosted finds an active conference on this node, so that a command to it need not wait for the database.
	Hosted func(store.Scope, store.ConferenceID) (store.Conference, bool)
	Nodes  Nodes
	// Media reports participants' media quality. It may be nil.
	Media Media
	// Cluster is the result of NewStandalone on a standalone node.
	Cluster Cluster
	Journal Journal
	Rewinds Rewinds
	Replay  Replay
	// Codecs lists this node's codecs; see the function Codecs.
	Codecs []v1.Codec
	// Languages lists those in which this node has prompts. If it is nil, there is only English.
	Languages func() []string
	Files     Files
	// Recordings has their copies, films and links.
	Recordings RecordingServices
	// Workers parse customers' files. If it is nil, the API starts its own.
	Workers *isolate.Workers
	// ProcessorShare is the part of the node's processors for one customer's uploads, and again for its exports.
	// Its other requests get twice that. nil: no limit.
	ProcessorShare quota.ProcessorShare
	// Trunks is the route table, and Carriers tracks carrier health.
	Trunks   *trunk.RouteTable
	Carriers *trunk.CarrierHealth
	// Inviter places outbound calls.
	Inviter Inviter
	// Switchboard has the live calls. Their commands read Copy, which works without the database.
	Switchboard Switchboard
	// BlockWait is how long the response to a block waits for the end of its calls.
	BlockWait time.Duration
	Copy      Copy
	Events    *events.Hub
	// Sockets owns the WebSockets with commands.
	Sockets *controlsocket.Server
	// Clients routes calls to the sockets that have subscribed to them.
	Clients *tunnel.Hub
	Phones  PhoneServices
	// PhoneServer is the address that phones register with.
	PhoneServer string
	// CustomerSIPUsers is the number of SIP users up to which a customer may add its own. With 0, customers cannot remove any either.
	CustomerSIPUsers int
	// Speech is set if the node has text-to-speech.
	Speech bool
	// Captions is conference.Host.CheckCaptions. If it is nil, the node has no speech recognizer.
	Captions func() error
	// OfficeState has the settings and messages that phones change.
	OfficeState *officestate.State
	// Presence composes the presence of SIP users.
	Presence  Presence
	Mailboxes *mailbox.Mailboxes
	// Groups has the logins of agents, and the callers of queues.
	Groups *groups.State
	// LinkKeys sign call links, links to rooms and the sessions of SIP users.
	LinkKeys weblink.Keys
	// Captures controls SIP captures on demand.
	Captures *ondemand.Coordinator
	// TestCalls places test calls through carriers.
	TestCalls TestCalls
	// Webhooks restricts the addresses that customers' URLs may have.
	Webhooks webhook.Reach
	// Place is this node. Its site is the home of new rooms that name none.
	Place store.Place
	Realm string // of SIP users that name none
	// OffersSHA256 is set if digest challenges offer it, alone or beside MD5.
	OffersSHA256 bool
	// Country applies to numbers without a country code. It may be zero.
	Country telephone.Country
	// Open admits requests from this machine without a token, as the operator.
	Open bool
	// Guard counts wrong passwords.
	Guard *screening.Guard
	Mail  *mail.Mailer
	// PortalURL is the portal's public address without a trailing slash; empty if it is not configured.
	PortalURL string
	// HTTPS is true if this node serves HTTPS itself, and Proxied if it has trusted proxies.
	HTTPS, Proxied bool
	// Provider is the OpenID Connect provider; nil if there is none.
	Provider *auth.Provider
	// Connections may be nil.
	Connections  Connections
	PersonalData PersonalData
	Clock        clockwork.Clock
	Logger       hclog.Logger
}

// PersonalData exports and erases.
type PersonalData struct {
	Eraser *personal.Eraser
	Store  PersonalStore
}

// RecordingServices are the API's dependencies for finished recordings.
type RecordingServices struct {
	// Copies locates their copies. If it is nil, none are listed.
	Copies Copies
	Films  film.Service
	Links  store.RecordingLinks
}

// CheckRecognition returns an error unless this node can recognize speech.
func (c *Config) CheckRecognition() error {
	if c.Captions == nil {
		return conference.ErrNoRecognizer
	}
	return c.Captions()
}

// PhoneServices reach the phones of SIP users.
type PhoneServices struct {
	// CertifiedName is the host name in the nodes' certificate, or empty.
	CertifiedName string
	// UsersByHost is that of the registrar. It may be nil.
	UsersByHost func() map[string][]string
	Registrar   Phones          // may be nil
	History     *history.Finder // may be nil
	Push        store.PushGateways
	// DeviceOrigin begins the URLs of devices. It is empty if the node has no address that is safe for passwords.
	DeviceOrigin string
}
