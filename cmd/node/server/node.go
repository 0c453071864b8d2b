package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth/openid"
	"github.com/conclave-voice/conclave/api/clusterstatus"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/lease"
	"github.com/conclave-voice/conclave/billing/radius"
	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/app/callback"
	"github.com/conclave-voice/conclave/callflow/browser/joinlink"
	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/intake"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/callflow/trunk/trial"
	"github.com/conclave-voice/conclave/cluster/certfile"
	"github.com/conclave-voice/conclave/cmd/node/callfailover"
	"github.com/conclave-voice/conclave/cmd/node/clustering"
	"github.com/conclave-voice/conclave/cmd/node/dbfailover"
	"github.com/conclave-voice/conclave/cmd/node/office"
	"github.com/conclave-voice/conclave/cmd/node/speech"
	"github.com/conclave-voice/conclave/cmd/node/video"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/garbage"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/capture"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/distance"
	"github.com/conclave-voice/conclave/store/failover"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/telephone"
)

// Node is everything that runs. Make one with New; call Run.
type Node struct {
	config  Config
	clock   clockwork.Clock
	logger  hclog.Logger
	run     store.NodeRun
	country telephone.Country // of numbers that do not say theirs

	releasesChecked bool // another node has answered checkReleases

	lock       *os.File
	store      *sqlstore.Store
	breaker    *breaker.Breaker
	database   *api.Database // what operators know of the store
	replica    *replica.Replica
	reader     *replica.Reader
	distance   *distance.Gauge
	coherence  *coherence.Coordinator
	mirror     *dbfailover.Copies
	intake     *intake.Queue
	leases     *lease.Keeper
	credit     *billing.Credit
	parts      *billing.Parts
	journal    *journal.Journal
	failover   *failover.Coordinator
	recovery   *billing.Recovery
	codecs     *codec.Registry
	media      *engine.Engine
	garbage    garbage.Collector
	ports      *sockets.Ports
	billing    *billing.Service
	radius     *radius.Client // nil: there is no external billing
	heart      *billing.Heart
	recorder   *recording.Recorder
	archive    *recording.Archive
	copies     *recordingCopies
	webhooks   *webhook.Deliverer
	events     *events.Hub
	sockets    *controlsocket.Server
	parsers    *isolate.Workers
	speech     sounds.Speech
	stt        *speech.System
	outward    *http.Transport // to the programs of customers
	clients    *tunnel.Hub
	host       *conference.Host
	voices     *link.Hub // nil outside a cluster
	video      *video.System
	guard      *screening.Guard
	mail       *mail.Mailer
	provider   *openid.Provider
	calls      *callflow.Engine
	office     *office.System
	callbacks  *callback.Application
	control    *jambonz.Application
	tests      *trial.Caller
	trunks     *trunk.Book
	desk       *trunk.Desk
	telephone  *signaling.Endpoint  // of conclave dev; nil: there is none
	cluster    *clustering.Cluster  // nil: none
	moving     *callfailover.System // likewise
	service    addresses.Service
	bindings   *registrar.File
	tracer     *tracing.Tracer // nil: calls are not traced
	capture    *capture.Sender // nil: SIP is not mirrored
	messages   *ladder.Book
	history    clusterstatus.History
	symptoms   clusterstatus.Symptoms
	prompts    *prompt.Library
	sip        *signaling.Endpoint
	carriers   []netip.Prefix // trusted when the ports were bound
	own        ownAddresses
	web        net.Listener
	https      *certfile.Certificate // nil: the API is served by plain HTTP
	proxies    forwarded.Proxies
	tls        sipTLS
	links      joinlink.Keys
	monitoring net.Listener           // nil: health and metrics are at web
	profiles   net.Listener           // nil: none
	epochFloor atomic.Pointer[uint64] // the database's highest epoch after this node had started; nil: not read yet
	ready      atomic.Bool
	joined     atomic.Bool // to the cluster, if there is one
	draining   atomic.Pointer[clustering.Drain]
	overloaded atomic.Bool            // new callers are refused
	audioGaps  atomic.Bool            // calls are moved to other nodes
	stuck      atomic.Pointer[string] // parts that stand still; nil or empty: none
	full       atomic.Pointer[error]  // why calls are refused: the journal could not keep their records
}

// New opens the store, or the local copy if the store is away, and binds every port. The
// errors name what to change. Whoever gets a Node must Run it.
func New(ctx context.Context, c Config, clock clockwork.Clock, logger hclog.Logger) (*Node, error) {
	s, err := c.check()
	if err != nil {
		return nil, err
	}
	if c, err = c.named(); err != nil {
		return nil, err
	}
	n := &Node{config: c, clock: clock, logger: logger, country: s.country, https: s.https, proxies: s.proxies, tls: s.tls}
	n.draining.Store(&clustering.Drain{})
	if err := n.own.look(); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context, settings) error{n.openData, n.checkReleases, n.openStore, n.openJournal,
		n.begin, n.openObservers, n.makeParts, n.bind} {
		if err := step(ctx, s); err != nil {
			n.close()
			return nil, err
		}
	}
	n.warnOfExposures(ctx)
	return n, nil
}

// makeParts wires everything that needs no port.
func (n *Node) makeParts(ctx context.Context, s settings) error {
	prompts, err := n.config.LoadPrompts()
	if err != nil {
		return err
	}
	n.warnOfPrompts(ctx, prompts)
	if err := n.openMail(); err != nil {
		return err
	}
	n.provider, n.speech = s.provider, s.speech
	prompts.Serve(uploads{n.reader})
	n.prompts = prompts
	var other []netip.Addr
	for _, a := range s.sip[1:] {
		other = append(other, a.Addr())
	}
	if n.ports, err = sockets.NewPorts(s.sip[0].Addr(), s.rtpFirst, s.rtpLast, other...); err != nil {
		return fmt.Errorf("--rtp: %w", err)
	}
	n.ports.Public, n.ports.Service = s.public, &n.service
	digest := screening.DefaultChallengerConfig(n.config.Realm)
	digest.Algorithms = s.digest
	challenger, err := screening.NewChallenger(digest, n.clock)
	if err != nil {
		return err
	}
	if n.guard, err = screening.NewGuard(screening.DefaultGuardConfig(), n.clock); err != nil {
		return err
	}
	n.openCodecs()
	n.media = engine.New(0, engine.Sending(n.sending()))
	n.events = events.New(events.Config{Site: n.run.Site, Keep: n.config.EventsKept, Clock: n.clock, Logger: n.logger.Named("events")})
	n.sockets = controlsocket.NewServer(controlsocket.Config{Heartbeat: n.config.SocketHeartbeat, Timeout: n.config.SocketTimeout,
		Clock: n.clock, Logger: n.logger.Named("api")})
	if err := n.makeBilling(s); err != nil {
		return err
	}
	n.heart = billing.NewHeart(n.journal, n.run, min(n.config.Heartbeat, store.MaxHeartbeat), n.clock, n.logger.Named("billing"))
	locator, err := n.makeLocator(s)
	if err != nil {
		return err
	}
	if err := n.openRecordings(n.codecs); err != nil {
		return err
	}
	n.webhooks = webhook.New(n.store, n.reach(), n.clock, n.logger.Named("webhook"))
	if err := n.openVoices(); err != nil {
		return err
	}
	n.video, err = video.Open(video.Config{Ports: n.ports, Cluster: n.cluster, MaxRate: n.config.MaxVideoRate, Logger: n.logger.Named("video")})
	if err != nil {
		return err
	}
	n.stt, err = speech.New(speech.Config{Settings: n.config.Recognition, Place: n.run.Place, Cluster: n.cluster, Events: n.events,
		Journal: n.journal, Store: n.store, RetentionDays: n.config.RecordingRetention, Clock: n.clock, Logger: n.logger.Named("speech")})
	if err != nil {
		return err
	}
	n.ports.Hold()
	hosting := conference.Config{
		Place: n.run.Place, Incarnation: n.run.Incarnation, MaxParticipants: n.config.MaxParticipants, Engine: n.media,
		Store: n.journal, Prompts: prompts, Recorder: n.recorder, Video: n.video.Router,
		Clock: n.clock, Logger: n.logger.Named("conference"), Recognizes: n.stt.Recognizer.Configured(),
		CaptionsMissed: n.stt.Recognizer.NoteMissed,
		Mixing:         mixer.Config{MaxSpeakers: n.config.MaxSpeakers, AutoGain: n.config.AutoGain, Comfort: float64(n.config.ComfortNoise)},
		Happened:       n.events.Decided,
		Closed:         func(c store.Conference) { locator.Release(c.RoomID, c.Epoch) },
		CallOut:        func(want conference.CallOut) { n.calls.Dialer.CallOut(want) },
		Invitees:       control.Invitees{Board: func() *control.Board { return n.control.Board() }},
	}
	if n.voices != nil {
		hosting.Voices, hosting.Tell, hosting.Relays = n.voices, n.cluster.Foci().Tell, n.config.Role == "edge"
	}
	n.host = conference.NewHost(hosting)
	n.parsers = isolate.NewWorkers(n.logger.Named("isolate"))
	n.trunks = trunk.NewBook(n.reader, n.clock)
	n.desk = trunk.NewDesk(n.trunks, carrierSignaling{n}, n.rank, n.clock, n.logger.Named("carriers"))
	if n.links, err = n.linkKeys(); err != nil {
		return err
	}
	n.messages = ladder.NewBook(n.run.Node, n.clock)
	n.intake = intake.NewQueue(intake.NewProcessors(runtime.GOMAXPROCS(0)).Busy, n.logger.Named("call"))
	n.calls = callflow.New(n.callConfig(s, locator, prompts, challenger))
	n.registerApplications(s)
	n.loadRegistrations()
	if err := n.openOffice(); err != nil {
		return err
	}
	legs := leg.Config{Dial: n.dial, Ports: n.ports, Registry: n.codecs, Media: n.media, Clock: n.clock, Logger: n.logger}
	n.tests = &trial.Caller{Legs: legs, Desk: n.desk, Place: n.run.Place,
		Prompts: prompts, Traces: n.journal, Messages: n.messages, Clock: n.clock, Logger: n.logger.Named("call")}
	if n.config.Seed {
		if err := n.openTelephone(ctx, prompts, legs); err != nil {
			return err
		}
	}
	if n.cluster != nil {
		here := api.NewLocalFocus(n.host)
		n.cluster.Serve(callServices{peers.HostingOf(n.calls), n.calls}, here, api.NewRemoteOrders(n.apiStore(), here, n.run.Place, n.clock))
		n.cluster.ServeMixing(n.host, n.voices)
		n.cluster.ServeRecordings(n.archive)
		n.cluster.Copying().Serve(n.copies.disk, n.copies.library)
		n.cluster.ShareGuesses(n.guard)
		n.cluster.SharePhones(peers.PhonesOf(n.calls))
		n.cluster.ShareCalls(n.control)
		n.cluster.ShareClients(n.clients)
		n.cluster.ShareEvents(n.events)
		n.cluster.Leasing().Serve(n.leases.Yield)
		n.coherence.Join(n.cluster.Coherence())
		n.cluster.CallUsage().Serve(n.billing.Usage)
		return errors.Join(n.mirror.Join(n.cluster.Coherence(), n.journal.Copies()), n.openCallFailover(s))
	}
	return nil
}

// dial makes a call, once the ports are bound.
func (n *Node) dial(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
	return n.sip.Dial(ctx, r, h)
}

// reach is where customers may have events sent.
func (n *Node) reach() webhook.Reach {
	return webhook.Reach{Private: n.config.WebhookPrivate, Own: n.own.has}
}

// locator knows where conferences run, and is told when one has ended.
type locator interface {
	callflow.Locator
	Release(room store.RoomID, epoch uint64)
}

// makeLocator joins the cluster, if the node is to be in one.
func (n *Node) makeLocator(s settings) (locator, error) {
	if n.config.ClusterDir == "" {
		return sites.NewSingle(n.run.Place, n.run.Incarnation), nil
	}
	var err error
	config := n.config.clustering(s)
	config.Draining, config.Status, config.History, config.Events = n.drain, n.status, n.history.From, n.events.Applied
	config.RunEnded = n.events.RunEnded
	config.Directory, config.Service = n.store, &n.service
	if err := os.MkdirAll(config.DataDir, 0o700); err != nil {
		return nil, fmt.Errorf("--data %q: %w; name a directory that can be written", n.config.DataDir, err)
	}
	if n.cluster, err = clustering.Open(config, n.run, guardedEpochs{n.store, n.breaker}, n.clock, n.logger); err != nil {
		return nil, err
	}
	return n.cluster.Locator(), nil
}

// warnOfPrompts says which prompts callers will not hear as the operator expects.
func (n *Node) warnOfPrompts(ctx context.Context, prompts *prompt.Library) {
	ctx, cancel := context.WithTimeout(ctx, n.config.StorePatience)
	defer cancel()
	for _, note := range PromptNotes(ctx, prompts, n.store) {
		n.logger.Warn("prompts", "problem", note)
	}
}

// bind takes the ports.
func (n *Node) bind(ctx context.Context, s settings) error {
	var err error
	if n.carriers, err = n.trustedNetworks(ctx); err != nil {
		return err
	}
	var mirror func(network string, from, to netip.AddrPort, raw []byte)
	if n.capture != nil {
		mirror = n.capture.Message
	}
	if n.config.Seed {
		if err := n.tls.forDeveloper(n.config.DataDir, s.sip, n.clock.Now()); err != nil {
			return err
		}
	}
	var listen []signaling.ListenAddr
	for _, a := range s.sip {
		listen = append(listen, signaling.ListenAddr{Network: "udp", Addr: a.String()},
			signaling.ListenAddr{Network: "tcp", Addr: a.String()})
		if n.tls.port != 0 {
			listen = append(listen, signaling.ListenAddr{Network: "tls", Addr: netip.AddrPortFrom(a.Addr(), n.tls.port).String()})
		}
	}
	encryption := n.tls.config()
	encryption.Trust = n.trunks.Trust
	config := signaling.Config{Service: &n.service, Mirror: mirror, Observe: n.messages.Observe, Listen: listen, TLS: encryption,
		Nodes: n.nodeCertificates(), Public: s.public,
		UserAgent: "Conclave", Shun: n.config.Role == "edge", Limits: signaling.Limits{Trusted: append(n.peers(), n.carriers...)},
		Logger: n.logger.Named("sip"), Clock: clockwork.NewRealClock()}
	if n.cluster != nil {
		config.Elsewhere = n.moving.Elsewhere
	}
	if n.sip, err = signaling.Listen(config, n.calls); err != nil {
		return inUse("--sip", n.config.SIP, err)
	}
	n.calls.Registrar.Endpoint = n.sip
	n.office.Notifier.Attach(n.sip)
	if n.web, err = net.Listen("tcp", n.config.HTTP); err != nil {
		return inUse("--http", n.config.HTTP, err)
	}
	if n.config.Monitoring != "" {
		if n.monitoring, err = net.Listen("tcp", n.config.Monitoring); err != nil {
			return inUse("--monitoring", n.config.Monitoring, err)
		}
	}
	return n.bindProfiles()
}

// inUse says which flag to change.
func inUse(flag, value string, err error) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%s %s: the port is in use; stop what uses it or choose another with %s HOST:PORT (%w)", flag, value, flag, err)
	}
	return fmt.Errorf("%s %s: %w", flag, value, err)
}
