package api

import (
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/openapi"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/version"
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
	// Cluster is the result of NewAlone on a standalone node.
	Cluster Cluster
	Journal Journal
	Rewinds Rewinds
	Replay  Replay
	// Codecs lists this node's codecs; see the function Codecs.
	Codecs []v1.Codec
	Files  Files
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
	// TestCalls places test calls through carriers.
	TestCalls TestCalls
	// Webhooks restricts the addresses that customers' URLs may have.
	Webhooks webhook.Reach
	// Place is this node. Its site is the home of new rooms that name none.
	Place store.Place
	Realm string // of SIP users that name none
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

// server runs the middlewares, and gives each resource its dependencies. No handler refers to it.
type server struct {
	Config
	huma              huma.API
	snapshot          snapshotter
	auth              *auth.Service
	refusals          refusals // of authenticated callers
	anonymousRefusals refusals // of anonymous ones, counted apart so that they cannot crowd out the others
	turns             turns
	requests          *quota.Pool[store.CustomerID] // of customers, in progress
}

// newServer adds the middlewares to a document that has no operations yet.
func newServer(c Config, document huma.API, snapshot snapshotter) *server {
	if c.Workers == nil {
		c.Workers = isolate.NewWorkers(c.Logger)
	}
	c.Store = c.Database.queueLogins(c.Store)
	s := &server{Config: c, huma: document, snapshot: snapshot, auth: newAuth(c), turns: newTurns(c.ProcessorShare)}
	s.requests = quota.NewPool[store.CustomerID](customerRequests, requestsEach)
	document.UseMiddleware(s.audit, s.admit, s.share, s.receive, s.takeTurn)
	return s
}

// New returns the handler of all paths under /api/.
func New(c Config) http.Handler {
	router := chi.NewRouter()
	router.Use(limit, jambonzPaths, controlsocket.TokenFromProtocol)
	router.NotFound(func(w http.ResponseWriter, r *http.Request) {
		problem.Write(w, problem.New(http.StatusNotFound, "unknown path %s; see %s/openapi.json", problem.Excerpt(r.URL.Path), prefix))
	})
	router.MethodNotAllowed(func(w http.ResponseWriter, r *http.Request) {
		problem.Write(w, problem.New(http.StatusMethodNotAllowed, "%s does not support the method %s; see %s/openapi.json",
			problem.Excerpt(r.URL.Path), problem.Excerpt(r.Method), prefix))
	})
	s := newServer(c, humachi.New(router, document()), snapshotOf)
	openapi.Serve(router, prefix+"/openapi", s.huma.OpenAPI())
	router.Get(prefix+"/asyncapi.json", serveAsyncAPI(s.huma.OpenAPI()))
	router.Handle(brand.Prefix+"*", brand.Handler(c.Copy, c.Logger))
	router.Method(http.MethodGet, viewerPattern, newViewers(s))
	for _, register := range []func(*server){
		registerAllOfAccounts, registerAllOfApplications, registerTrail, registerAllOfCallcontrol, registerAllOfCarriers,
		registerAllOfConferences, registerSpreadsheets, registerAllOfNodes, registerAllOfNumbers, registerAllOfOffice,
		registerAllOfPeople, registerAllOfPersonaldata, registerAllOfPricing, registerPrompts, registerAllOfRecordings,
		registerAllOfRooms, registerAllOfSipusers, registerCalls, registerAllOfUsage,
	} {
		register(s)
	}
	return router
}

// document is the head of the OpenAPI document.
func document() huma.Config {
	c := huma.DefaultConfig("Conclave", version.Number())
	c.OpenAPIPath = "" // package openapi serves it
	c.Servers = []*huma.Server{{URL: "/", Description: "Any node"}}
	c.DocsPath, c.SchemasPath = "", "" // a page of documentation would load scripts from elsewhere
	c.CreateHooks = nil                // no $schema in answers
	c.Transformers = append(c.Transformers, truncateProblem)
	c.Info.Description = "Rooms, conferences, call control, accounts and usage records (xDRs) of a Conclave cluster. " +
		"A stay is a billed session. " +
		"Ids are UUIDs, times RFC 3339 in UTC, money decimal strings. Errors are problem details (RFC 9457)."
	c.Info.License = &huma.License{Name: "Apache-2.0", URL: "https://www.apache.org/licenses/LICENSE-2.0"}
	c.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"bearer": {Type: "http", Scheme: "bearer", Description: "An API token. Create one with: conclave tokens add"},
	}
	return c
}

// registerAllOfAccounts adds the package's operations.
func registerAllOfAccounts(s *server) {
	registerCustomers(s)
	registerAccounts(s)
	registerBilling(s)
	registerPrices(s)
	registerBranding(s)
}

// registerAllOfApplications adds the package's operations.
func registerAllOfApplications(s *server) {
	registerApplications(s)
	registerScripts(s)
	registerWebhooks(s)
}

// registerAllOfCallcontrol adds the package's operations.
func registerAllOfCallcontrol(s *server) {
	registerControlSocket(s)
	registerApplicationClients(s)
	registerLiveCalls(s)
	registerEvents(s)
}

// registerAllOfCarriers adds the package's operations.
func registerAllOfCarriers(s *server) {
	registerCarriers(s)
	registerCallbacks(s)
	registerRules(s)
}

// registerAllOfConferences adds the package's operations.
func registerAllOfConferences(s *server) {
	registerConferences(s)
	registerParticipants(s)
	registerBreakoutRooms(s)
}

// registerAllOfNodes adds the package's operations.
func registerAllOfNodes(s *server) {
	registerCluster(s)
	registerJournal(s)
	registerCodecs(s)
	registerSetup(s)
}

// registerAllOfNumbers adds the package's operations.
func registerAllOfNumbers(s *server) {
	registerNumbers(s)
	registerCallLinks(s)
}

// registerAllOfOffice adds the package's operations.
func registerAllOfOffice(s *server) {
	registerOffices(s)
	registerCallGroups(s)
	registerAgents(s)
	registerNightKeys(s)
}

// registerAllOfPeople adds the package's operations.
func registerAllOfPeople(s *server) {
	registerTokens(s)
	registerPeople(s)
	registerSessions(s)
}

// registerAllOfPersonaldata adds the package's operations.
func registerAllOfPersonaldata(s *server) {
	registerErasures(s)
	registerHolds(s)
	registerRetention(s)
}

// registerAllOfPricing adds the package's operations.
func registerAllOfPricing(s *server) {
	registerTariffs(s)
	registerProducts(s)
}

// registerAllOfRecordings adds the package's operations.
func registerAllOfRecordings(s *server) {
	registerRecordings(s)
	registerTranscripts(s)
}

// registerAllOfRooms adds the package's operations.
func registerAllOfRooms(s *server) {
	registerRooms(s)
	registerInvitations(s)
	registerJoinLinks(s)
}

// registerAllOfSipusers adds the package's operations.
func registerAllOfSipusers(s *server) {
	registerUsers(s)
	registerPushGateways(s)
	registerUserSettings(s)
	registerMailboxes(s)
	registerPhoneAccounts(s)
	registerPresence(s)
	registerUserCalls(s)
	registerPhoneSetup(s)
}

// registerAllOfUsage adds the package's operations.
func registerAllOfUsage(s *server) {
	registerXDRs(s)
	registerUsage(s)
	registerStatements(s)
	registerRevenue(s)
	registerCounts(s)
}
