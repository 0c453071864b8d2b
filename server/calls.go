package server

import (
	"context"
	"runtime"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/app/bridge"
	"github.com/conclave-voice/conclave/callflow/app/callback"
	"github.com/conclave-voice/conclave/callflow/app/conferencing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/intake"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/server/office"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

func (n *Node) openConferences(ctx context.Context) (err error) {
	if n.prompts, err = n.config.LoadPrompts(); err != nil {
		return err
	}
	n.warnOfPrompts(ctx, n.prompts)
	n.prompts.Serve(uploads{n.storage.Reader})
	hosting := conference.Config{
		Place: n.run.Place, Incarnation: n.run.Incarnation, MaxParticipants: n.config.Calls.MaxParticipants, Engine: n.audio.Engine,
		Store: n.storage.Journal, Prompts: n.prompts, Recorder: n.recordings.Recorder, Video: n.audio.Video.Router,
		Clock: n.clock, Logger: n.logger.Named("conference"), Recognizes: n.stt.Recognizer.Configured(),
		CaptionsMissed: n.stt.Recognizer.NoteMissed, Mixing: n.audio.Mixing(), OnEvents: n.integrations.Events.Decided,
		Closed:   func(c store.Conference) { n.locator.Release(c.RoomID, c.Epoch) },
		CallOut:  func(want conference.CallOut) { n.calls.Dialer.CallOut(want) },
		Invitees: control.Invitees{Board: func() *control.Board { return n.control.Board() }},

		Extensions: focus.Extensions{State: func() *officestate.State { return n.office.State }},
	}
	if n.cluster != nil {
		hosting.Voices, hosting.Notify, hosting.Relays = n.audio.Links, n.cluster.Foci().Notify, n.config.Role == "edge"
		hosting.Timetables = func() bool { return n.cluster.View.LiveSupport(membership.Timetables) }
		hosting.GuestRestrictions = func() bool { return n.cluster.View.LiveSupport(membership.GuestRestrictions) }
		hosting.Surroundings = surroundings{n.cluster.Map}
	}
	n.host = conference.NewHost(hosting)
	return nil
}

// surroundings is the conference.Surroundings of a node in a cluster.
type surroundings struct{ topology.Map }

func (s surroundings) PassesQuestions() bool { return s.View.LiveSupport(membership.StayQuestions) }

func (n *Node) openCalls(ctx context.Context) error {
	digest := screening.DefaultChallengerConfig(n.config.Calls.Realm)
	digest.Algorithms = n.checked.digest
	challenger, err := screening.NewChallenger(digest, n.clock)
	if err != nil {
		return err
	}
	if n.guard, err = screening.NewGuard(screening.DefaultGuardConfig(), n.clock); err != nil {
		return err
	}
	if n.links, err = n.linkKeys(); err != nil {
		return err
	}
	n.trunks = trunk.NewRouteTable(n.storage.Reader, n.clock)
	n.carrierTracker = trunk.NewCarrierHealth(n.trunks, carrierSignaling{n}, n.rank, n.clock, n.logger.Named("carriers"))
	processors := intake.NewProcessors(runtime.GOMAXPROCS(0))
	n.intake = intake.NewQueue(func() bool { return processors.Busy() || n.audio.Filled() }, n.logger.Named("call"))
	n.calls = callflow.New(n.callConfig(n.checked, challenger))
	n.registerApplications()
	n.loadRegistrations()
	if err := n.openOffice(); err != nil {
		return err
	}
	challenger.AcceptTickets(websession.Tickets{Keys: n.links, Tokens: n.storage.Reader, Clock: n.clock,
		SignOuts: websession.NewSignOuts(n.office.State)})
	legs := leg.Config{Dial: n.dial, Ports: n.audio.Ports, Registry: n.audio.Codecs, Media: n.audio.Engine, Clock: n.clock, Logger: n.logger}
	n.tests = &trunk.Tester{Legs: legs, Health: n.carrierTracker, Place: n.run.Place,
		Prompts: n.prompts, Traces: n.storage.Journal, Messages: n.observers.Messages, Clock: n.clock, Logger: n.logger.Named("call")}
	if n.config.Seed {
		return n.openTestCallee(ctx, n.prompts, legs)
	}
	return nil
}

// callConfig returns the dependencies of the call core.
func (n *Node) callConfig(s settings, challenger *screening.Challenger) callflow.Config {
	c := callflow.Config{
		Place: n.run.Place, Incarnation: n.run.Incarnation, Clock: n.clock, Logger: n.logger.Named("call"),
		Catalogue: n.storage.Reader, Billing: n.charging.Service, Locator: n.locator, Host: n.host, Prompts: n.prompts, Trunks: n.trunks,
		Carriers:     n.carrierTracker,
		Legs:         leg.Config{Dial: n.dial, Ports: n.audio.Ports, Registry: n.audio.Codecs, Media: n.audio.Engine},
		MediaTimeout: n.config.Calls.MediaTimeout,
		Captions:     n.stt.Captions, RingTime: n.config.Calls.MaxRingTime,
		Tracing: call.Tracing{Store: n.storage.Journal, Tracer: n.observers.Tracer, Messages: n.observers.Messages, Events: n.integrations.Events},
		Admission: callflow.Admission{
			Realm: n.config.Calls.Realm, Challenger: challenger, Guard: n.guard, Applications: n.storage.Reader, LinkKeys: n.links,
			Country: s.country, IMSPeers: s.imsPeers, Own: n.own.has, MaxCalls: n.config.Calls.MaxCalls, Refuses: n.refuses,
			Logins: n.storage.Replica.Logins(),
			Intake: n.intake,
		},
		TURN: n.turnServers(), BrowserVideo: n.audio.Video.Browsers, PhoneVideo: n.audio.Video.Phones,
		StoreTimeout: n.config.Storage.Timeout,
	}
	c.ChatFiles = n.config.Web.ChatFiles.Config(n.config.DataDir, n.config.Recording.MinFree)
	if n.cluster == nil {
		return c
	}
	c.ChatFiles.Peers = n.cluster.Copying().ChatFiles()
	c.Cluster = callflow.Cluster{
		Foci: n.cluster.Foci(), Links: n.audio.Links, InviteTokens: n.cluster.InviteTokens(), Registrars: n.cluster.Registrars(),
		EncryptsTo: n.cluster.Encryption().TLS.Encrypts, FocusTimeout: n.cluster.FocusTimeout, Watch: n.cluster.Watch,
		Silent:      n.cluster.Silent,
		Replication: n.cluster.Replication(), StandbySockets: n.config.Failover.StandbySockets(),
	}
	c.Cluster.SignalsSupported = func() bool { return n.cluster.View.LiveSupport(membership.Signals) }
	c.Cluster.HangupsSupported = func() bool { return n.cluster.View.LiveSupport(membership.HangupQueries) }
	c.Legs.ClusterKeys = n.cluster.Encryption().Sealer.Secrets
	c.Legs.Restore = func(ctx context.Context, st signaling.DialogState, h signaling.DialogHandler) (*signaling.Dialog, error) {
		return n.sip.Restore(ctx, st, h)
	}
	c.Legs.Terminate = func(ctx context.Context, p signaling.PendingInvite) error { return n.sip.Terminate(ctx, p) }
	return c
}

// registerApplications gives the call core the applications that numbers lead to.
func (n *Node) registerApplications() {
	core := n.calls
	config := jambonz.Config{
		Catalogue: n.storage.Reader, Dialer: core.Dialer, Transfers: core.Transfers, Host: n.host,
		Sessions: n.integrations.Applications(n.stt, n.audio.CustomerShare), VoiceMail: n.integrations.SendVoiceMail,
		Directory: core.Directory,
	}
	if n.cluster != nil {
		config.Cluster = n.cluster.Switchboards()
	}
	config.Sessions.Deposit = func(ctx context.Context, of callinfo.Call, user string, said []int16) error {
		return n.office.VoiceMail.Deposit(ctx, of, user, said) // the office is opened later
	}
	n.control = jambonz.New(core.Node, config)
	n.callbacks = callback.New(core.Node, core.Dialer, n.storage.Reader, n.storage.Reader)

	core.Register(store.ApplicationConference, conferencing.New(core.Codes, core.Dialer, core.Focus, dialogue.DefaultConfig()))
	core.Register(store.ApplicationForward, bridge.New(n.storage.Reader))
	core.Register(store.ApplicationCallback, n.callbacks)
	core.Register(store.ApplicationProgram, n.control)
}

// openOffice gives the call core the office phone system.
func (n *Node) openOffice() (err error) {
	c := office.Config{Core: n.calls, Reader: n.storage.Reader, Store: n.storage.Store, Trail: n.storage.Journal, DataDir: n.config.DataDir}
	c.VoiceMail = office.VoiceMailConfig{MinFree: uint64(n.config.Recording.MinFree) << 20, Recognizer: n.stt.VoiceMail}
	c.StateBytes, c.Push = n.config.Calls.OfficeMemory<<20, n.integrations.Push
	if n.integrations.Mail.Sends() {
		c.VoiceMail.Email = n.integrations.EmailMessage
	}
	if n.cluster != nil {
		c.Peers = n.cluster.Office()
	}
	if n.office, err = office.New(c); err != nil {
		return err
	}
	n.storage.OpenPersonalData(n.office.State, n.integrations.Events.Erase, n.calls.Registrar.History.Erase, n.captures.Recorder.Erase)
	return n.opened(n.office, nil)
}
