package server

import (
	"context"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/app/bridge"
	"github.com/conclave-voice/conclave/callflow/app/callback"
	"github.com/conclave-voice/conclave/callflow/app/conferencing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/cmd/node/office"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// callConfig returns the dependencies of the call core.
func (n *Node) callConfig(s settings, l locator, prompts *prompt.Library, challenger *screening.Challenger) callflow.Config {
	c := callflow.Config{
		Place: n.run.Place, Incarnation: n.run.Incarnation, Clock: n.clock, Logger: n.logger.Named("call"),
		Catalogue: n.reader, Billing: n.billing, Locator: l, Host: n.host, Prompts: prompts, Trunks: n.trunks, Carriers: n.desk,
		Legs: leg.Config{Dial: n.dial, Ports: n.ports, Registry: n.codecs, Media: n.media}, MediaTimeout: n.config.MediaTimeout,
		Captions: n.stt.Captions, RingTime: n.config.MaxRingTime,
		Tracing: call.Tracing{Store: n.journal, Tracer: n.tracer, Messages: n.messages, Events: n.events},
		Admission: callflow.Admission{
			Realm: n.config.Realm, Challenger: challenger, Guard: n.guard, Applications: n.reader, LinkKeys: n.links,
			Country: s.country, IMSPeers: s.imsPeers, Own: n.own.has, MaxCalls: n.config.MaxCalls, Refuses: n.refuses, Logins: n.replica.Logins(),
			Intake: n.intake,
		},
		TURN: s.turn, BrowserVideo: n.video.Browsers, PhoneVideo: n.video.Phones, StorePatience: n.config.StorePatience,
	}
	if n.cluster == nil {
		return c
	}
	c.Cluster = callflow.Cluster{
		Foci: n.cluster.Foci(), Links: n.voices, Handovers: n.cluster.Handovers(), Registrars: n.cluster.Registrars(),
		EncryptsTo: n.cluster.Encryption().TLS.Encrypts, FocusTimeout: n.cluster.Patience, Watch: n.cluster.Watch,
		Replication: n.cluster.Replication(), StandbySockets: n.config.Failover.StandbySockets(),
	}
	c.Legs.ClusterKeys = n.cluster.Encryption().Sealer.Secrets
	c.Legs.Restore = func(ctx context.Context, st signaling.DialogState, h signaling.DialogHandler) (*signaling.Dialog, error) {
		return n.sip.Restore(ctx, st, h)
	}
	c.Legs.Terminate = func(ctx context.Context, p signaling.PendingInvite) error { return n.sip.Terminate(ctx, p) }
	return c
}

// registerApplications gives the call core the applications that numbers lead to.
func (n *Node) registerApplications(s settings) {
	core := n.calls
	n.clients = tunnel.NewHub(n.run.Place, n.clock)
	config := jambonz.Config{
		Catalogue: n.reader, Dialer: core.Dialer, Transfers: core.Transfers, Host: n.host, Sessions: n.programs(s), VoiceMail: n.sendVoiceMail,
		Directory: core.Directory,
	}
	if n.cluster != nil {
		config.Cluster = n.cluster.Switchboards()
	}
	n.control = jambonz.New(core.Node, config)
	n.callbacks = callback.New(core.Node, core.Dialer, n.reader, n.reader)

	core.Register(store.ApplicationConference, conferencing.New(core.Codes, core.Dialer, dialogue.DefaultConfig()))
	core.Register(store.ApplicationForward, bridge.New(n.reader))
	core.Register(store.ApplicationCallback, n.callbacks)
	core.Register(store.ApplicationProgram, n.control)
}

// openOffice gives the call core the office phone system.
func (n *Node) openOffice() (err error) {
	c := office.Config{Core: n.calls, Reader: n.reader, Store: n.store, Trail: n.journal, DataDir: n.config.DataDir}
	c.VoiceMail = office.VoiceMailConfig{MinFree: uint64(n.config.RecordingMinFree) << 20, Recognizer: n.stt.VoiceMail}
	if c.StateBytes = n.config.OfficeMemory << 20; n.mail.Sends() {
		c.VoiceMail.Email = n.emailMessage
	}
	if n.cluster != nil {
		c.Peers = n.cluster.Office()
	}
	n.office, err = office.New(c)
	return err
}

// callServices is what the RPC server needs of the call core.
type callServices struct {
	peers.Hosting
	custody.Calls
}
