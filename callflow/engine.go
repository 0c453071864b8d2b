package callflow

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser"
	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callrecord"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/emergency"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/ivr/accesscode"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/notifier/conferenceevent"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/outbound/earlymedia"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/peermedia"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/callflow/video/videometer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// mergeInterval is how often conferences are checked for the end of a partition, and for a newer assignment.
	mergeInterval = 100 * time.Millisecond
	// pollInterval is that of all other periodic work.
	pollInterval = time.Second
)

// Engine is the call core of a node, and its signaling.Handler. Applications and RPC servers use its services.
type Engine struct {
	Node      *call.Node
	Directory directory.Directory
	Codes     accesscode.Checker
	Members   *member.Service
	Bridges   *peermedia.Service
	Focus     *focus.Service
	Dialer    *outbound.Dialer
	Transfers *transfer.Service
	Registrar *registrar.Service
	Emergency *emergency.Service
	Limits    *concurrency.Counter
	PBXs      *pbx.Service
	Browsers  *browser.Service
	Sockets   browser.Sockets
	ChatFiles *chatfiles.Service
	// Rosters is the conference event package.
	Rosters conferenceevent.Package
	// TURN is as in Config.
	TURN *turn.Servers

	admission Admission
	blocks    call.Blocks
	hairpins  *hairpin.Service
	video     phonevideo.Service
	restorers []restorer
	apps      applications
	methods   map[string]UserRequestHandler
}

var (
	_ signaling.Handler        = (*Engine)(nil)
	_ signaling.Registrar      = (*Engine)(nil)
	_ signaling.QuickRegistrar = (*Engine)(nil)
	_ signaling.RequestHandler = (*Engine)(nil)
	_ signaling.Replacer       = (*Engine)(nil)
	_ signaling.Prioritizer    = (*Engine)(nil)
	_ custody.Calls            = (*Engine)(nil)
)

// New returns an engine without applications. Register them, and then call Run.
func New(c Config) *Engine {
	e := &Engine{
		Directory: directory.Directory{Catalogue: c.Catalogue, Realm: c.Admission.Realm, Logins: c.Admission.Logins},
		Codes:     accesscode.Checker{Catalogue: c.Catalogue, Guard: c.Admission.Guard},
		TURN:      c.TURN,
		Limits:    concurrency.New(c.Cluster.Foci),
		admission: c.Admission,
		blocks:    call.Blocks{Catalogue: c.Catalogue},
		video:     phonevideo.Service{Pool: c.PhoneVideo},
		methods:   map[string]UserRequestHandler{},
	}
	c.Legs.Clock, c.Legs.Logger, c.Legs.Login = c.Clock, c.Logger, c.Carriers.Login
	e.Node = call.NewNode(call.Config{
		Place: c.Place, Incarnation: c.Incarnation, Clock: c.Clock, Logger: c.Logger, Legs: c.Legs, Billing: c.Billing, Prompts: c.Prompts,
		Tracing: c.Tracing, Replication: c.Cluster.Replication, MediaTimeout: c.MediaTimeout, StoreTimeout: c.StoreTimeout,
		Country: c.Admission.Country, RingTime: cmp.Or(c.RingTime, DefaultRingTime), Carriers: c.Carriers,
		Limits: call.Limits{MaxCalls: c.Admission.MaxCalls, Refuses: c.Admission.Refuses, Inbound: e.limitInbound},
		InDialog: call.Requests{
			Refer:     func(of *call.Call, to signaling.Contact) { e.Transfers.Refer(of, to) },
			Subscribe: func(of *call.Call, s *signaling.Subscription) { e.Rosters.InDialog(of, s) },
			Video:     e.video.Offered,
		},
	})
	e.Focus = focus.New(e.Node, focus.Config{
		Host: c.Host, Locator: c.Locator, Peers: c.Cluster.Foci, InviteTokens: c.Cluster.InviteTokens,
		LocalTerm: func(id store.ParticipantID) uint64 { return e.Members.Term(id) },
	})
	recordings := &callrecord.Service{Directory: e.Directory}
	e.Members = member.New(e.Node, member.Config{
		Host: c.Host, Locator: c.Locator, Focus: e.Focus, CallOut: func(want conference.CallOut) { e.Dialer.CallOut(want) },
		Foci: c.Cluster.Foci, InviteTokens: c.Cluster.InviteTokens, EncryptsTo: c.Cluster.EncryptsTo, FocusTimeout: c.Cluster.FocusTimeout,
		MeterVideo: videometer.Attach, Caption: c.Captions.Attach, OfferVideo: e.video.Follow, Directory: e.Directory,
		Bridge: func(of *call.Call) {
			e.Bridges.Attach(of)
			recordings.Attach(of)
		},
		Silent: c.Cluster.Silent, HangupsSupported: c.Cluster.HangupsSupported,
	})
	e.Node.Users = e.Directory
	e.Bridges = peermedia.New(e.Node, e.Members, c.Cluster.Foci, c.Cluster.Links)
	e.Registrar = registrar.NewService(e.Node, c.Admission.Realm, c.Cluster.Registrars)
	e.Registrar.Bindings.IsRemoved = e.Directory.LacksLogin
	e.PBXs = &pbx.Service{
		Node: e.Node, Directory: e.Directory, Registrar: e.Registrar, Numbers: c.Trunks, Limits: e.Limits, Claimed: e.claimedUser,
	}
	e.hairpins = hairpin.New(c.Admission.Realm, e)
	e.Dialer = outbound.New(e.Node, outbound.Config{
		Directory: e.Directory, Registrar: e.Registrar, Trunks: c.Trunks, Carriers: c.Carriers, Prepare: e.prepareOutbound,
		EarlyMedia: earlymedia.Service{Host: c.Host, Locator: c.Locator, Peers: c.Cluster.Foci, Links: c.Cluster.Links},
		Sites:      c.Cluster.Foci, Ringers: c.Cluster.Registrars, Watch: c.Cluster.Watch, Silent: c.Cluster.Silent, Inside: e.hairpins,
		Service: e.apps.service, Applications: c.Admission.Applications, Video: e.video, PBXs: e.PBXs, Focus: e.Focus,
	})
	e.Emergency = emergency.New(e.Node, emergency.Config{Directory: e.Directory, Dialer: e.Dialer, Registrar: e.Registrar,
		Caller: e.claimedUser})
	e.Register(emergency.Unavailable, emergency.Announcement{})
	e.Transfers = transfer.New(e.Node, e.Dialer, e.Directory, c.Cluster.Foci)
	e.Rosters = conferenceevent.Package{Node: e.Node, Focus: e.Focus, Directory: e.Directory}
	files := c.ChatFiles
	files.Keys, files.Running, files.Clock, files.Logger = c.Admission.LinkKeys, e.Focus.Running, c.Clock, c.Logger
	e.ChatFiles = chatfiles.New(files)
	e.Browsers = browser.New(e.Node, browser.Config{
		Codes: e.Codes, Directory: e.Directory, LinkKeys: c.Admission.LinkKeys, TURN: c.TURN, Focus: e.Focus, Calls: e,
		Dialer: e.Dialer, Limits: e.Limits, Video: c.BrowserVideo, Captions: c.Captions, StandbySockets: c.Cluster.StandbySockets,
		Files: e.ChatFiles, SignalsSupported: c.Cluster.SignalsSupported,
	})
	e.restorers = []restorer{
		e.Members, e.Registrar, e.Browsers, &e.Sockets, e.hairpins, e.Transfers, e.Limits, e.video, e.Emergency, recordings,
	}
	return e
}

// RunChatFiles keeps the files of this node's meetings until ctx is done. Stop it after Run.
func (e *Engine) RunChatFiles(ctx context.Context) error {
	return e.ChatFiles.Run(ctx, e.Browsers.Files)
}

// Run does the periodic work until ctx is done. Then it ends or hands over the remaining calls, and waits for them. No INVITE may
// arrive any more by then.
func (e *Engine) Run(ctx context.Context) error {
	return e.Node.Run(ctx, func() {
		e.poll(ctx)
		e.Focus.CancelAll()
		e.Focus.Supersede()
	}, func() {
		e.Focus.Shutdown()
		for _, x := range e.apps.extensions {
			x.Stop()
		}
	})
}

func (e *Engine) poll(ctx context.Context) {
	n := 0
	for range pacing.Ticks(ctx, pacing.Aligned(e.Node.Clock), mergeInterval) {
		n++
		e.Focus.MergeLocal()
		e.Focus.Supersede()
		if n%int(pollInterval/mergeInterval) == 0 {
			e.Node.Poll()
			e.blocks.Poll(e.Node)
			e.Dialer.Poll()
		}
	}
}

// ServeInvite handles a new call until it is answered or has early media.
func (e *Engine) ServeInvite(ctx context.Context, in *signaling.Invite) {
	switch {
	case e.Focus.ServeInvite(ctx, in) || e.Browsers.ServeReconnect(ctx, in): // these belong to running calls
	case e.Emergency.GoesFirst(in):
		e.serveCall(ctx, in, e.enterUrgent)
	case in.Flow().Internal() || !in.Drained && e.admission.Intake.Admit(ctx, func() string { return e.senderOf(ctx, in) }):
		e.serveCall(ctx, in, e.enter)
	default:
		// No record, and no Retry-After: a carrier would send this node nothing for that time (RFC 3261 section 21.5.4).
		_ = in.Reject(signaling.Rejection{Status: 503, Warning: "overload"}) // fails if the caller has cancelled
	}
}

// ServeReplaces handles a new call that is to take the place of another.
func (e *Engine) ServeReplaces(ctx context.Context, in *signaling.Invite) {
	if !e.Transfers.ServeOwnLeg(ctx, in) {
		e.serveCall(ctx, in, e.enter)
	}
}

func (e *Engine) serveCall(ctx context.Context, in *signaling.Invite, enter entrance) {
	c := e.newCall(in)
	established := false
	defer func() {
		if !established {
			c.Close()
		}
	}()
	established = c.Setup(in, func() bool {
		acceptance, rejection := e.dispatch(ctx, c, in, enter)
		if rejection != nil {
			c.Reject(in, browser.WithRefusalCode(in, rejection))
			return false
		}
		if user, found := e.callingPhone(ctx, c, in); found {
			c.ShowCaller(user, in)
		}
		return c.Accept(ctx, in, acceptance)
	})
	if established {
		c.Begin()
	}
}

// dispatch decides what happens to an INVITE.
func (e *Engine) dispatch(ctx context.Context, c *call.Call, in *signaling.Invite, enter entrance) (call.Acceptance, *call.Rejection) {
	if rejection := enter(ctx, c, in); rejection != nil {
		return call.Acceptance{}, rejection
	}
	if rejection := e.refuseBlocked(ctx, c, in); rejection != nil {
		return call.Acceptance{}, rejection
	}
	if c.Target.Application == store.ApplicationProgram {
		c.Disclose(in)
	}
	factory, err := e.apps.factoryOf(c.Target)
	if err != nil {
		return call.Acceptance{}, &call.Rejection{Status: 503, Cause: store.CauseError, Step: "application", Detail: err.Error()}
	}
	return factory.Accept(ctx, c)
}

// Calls returns the number of calls in any state.
func (e *Engine) Calls() int { return e.Node.Calls.Len() }

// Staying returns how many callers of this node are in conferences, here or at other nodes.
func (e *Engine) Staying() int { return e.Members.Staying() }

// ReleaseAll is call.Node.ReleaseAll.
func (e *Engine) ReleaseAll() { e.Node.ReleaseAll() }
