package server

import (
	"context"
	"io"
	"net"

	"github.com/conclave-voice/conclave/cmd/node/devmode"
)

// TakeProcessors helps audio to be on time. It is for the only node of a program, before Run.
func (n *Node) TakeProcessors() { n.media.TakeProcessors() }

// Run serves until ctx is done, then lets go of all calls and stops.
func (n *Node) Run(ctx context.Context, out io.Writer) error {
	defer n.close()
	n.ready.Store(true)
	n.joined.Store(n.cluster == nil)
	n.admit()
	if n.config.Seed {
		banner := devmode.Banner{Number: demoNumber, User: demoUser, Password: demoPassword, SIP: n.sip.Addrs(), Open: n.config.TrustsLoopback(),
			HTTP: n.web.Addr().(*net.TCPAddr).AddrPort(), HTTPS: n.https != nil, PortalURL: n.config.PortalURL, DataDir: n.config.DataDir}
		if err := banner.Print(ctx, out, n.store, n.clock.Now()); err != nil {
			return err
		}
	}
	n.logger.Info("ready", "site", n.run.Site, "node", n.run.Node, "sip", n.sip.Addrs()[0].Addr.String(), "http", n.web.Addr().String())
	parts := []part{
		{name: "garbage collection", run: func(ctx context.Context) error { return n.garbage.Run(ctx, n.media) }},
		{name: "store", run: n.breaker.Run},
		{name: "database of the API", run: n.database.Run},
		{name: "schema", run: n.migrate},
		{name: "local copy", run: n.replica.Run},
		{name: "distance", run: n.distance.Run},
		{name: "admission", run: n.tendAdmission},
		{name: "intake", run: n.intake.Run},
		{name: "leases", run: n.leases.Run},
		{name: "journal", run: n.journal.Run},
		{name: "database failover", run: n.runFailover},
		{name: "offline credit", run: n.parts.Run},
	}
	if n.radius != nil {
		parts = append(parts, part{name: "RADIUS", run: n.radius.Run})
	}
	parts = append(parts,
		part{name: "recovery", run: n.recovery.Run},
		part{name: "media", run: n.media.Run},
		part{name: "video", run: n.video.Run},
		part{name: "billing", run: n.billing.Run},
		part{name: "heartbeat", run: n.heart.Run},
		part{name: "files of recordings", run: n.archive.Run},
		part{name: "audit of recordings", run: n.copies.auditor.Run},
		part{name: "copies of recordings", run: n.copies.replicator.Run},
		part{name: "recordings", run: n.recorder.Run},
		part{name: "webhooks", run: n.webhooks.Run},
		part{name: "prompts", run: n.prompts.Run},
		part{name: "mail", run: n.mail.Run},
		part{name: "audit trail", run: n.forgetTrail},
		part{name: "history", run: n.keepHistory},
		part{name: "symptoms", run: n.sampleSymptoms},
	)
	if n.profiles != nil {
		parts = append(parts, part{name: "profiles", run: n.serveProfiles})
	}
	if n.monitoring != nil {
		parts = append(parts, part{name: "monitoring", run: n.serveMonitoring})
	}
	if n.https != nil {
		parts = append(parts, part{name: "certificate",
			run: func(ctx context.Context) error { return n.https.Watch(ctx, n.clock, n.logger.Named("http")) }})
	}
	for _, c := range n.tls.certificates {
		if c != n.https {
			parts = append(parts, part{name: "certificate " + c.File(),
				run: func(ctx context.Context) error { return c.Watch(ctx, n.clock, n.logger.Named("sip")) }})
		}
	}
	if n.cluster != nil {
		parts = append(parts, part{name: "cluster", run: func(ctx context.Context) error {
			return n.cluster.Run(ctx, n.seats)
		}}, part{name: "copies of journals", run: n.mirror.Run}, part{name: "joining", run: n.join}, part{name: "evacuation", run: n.evacuate})
	}
	if n.voices != nil {
		parts = append(parts, part{name: "voices", run: n.voices.Run})
	}
	parts = append(parts, part{name: "events", run: n.events.Run}, part{name: "events for webhooks", run: n.feedWebhooks},
		part{name: "speakers", run: func(ctx context.Context) error { return n.events.WatchSpeakers(ctx, n.host) }},
		part{name: "speech recognition", run: n.stt.Run}, part{name: "conferences", run: n.host.Run}, part{name: "HTTP", run: n.serveAPI})
	if n.telephone != nil {
		parts = append(parts, part{name: "test phone", run: n.telephone.Run})
	}
	if n.cluster != nil {
		parts = append(parts, part{name: "custody", run: func(ctx context.Context) error { return n.cluster.RunCustody(ctx, n.calls) }})
		parts = append(parts, part{name: "TLS to other nodes", run: n.monitorTLS})
	}
	if n.capture != nil {
		parts = append(parts, part{name: "capture", run: n.capture.Run})
	}
	parts = append(parts, part{name: "registrations", run: n.bindings.Run}, part{name: "SIP", run: n.sip.Run})
	if n.cluster != nil {
		parts = append(parts, part{name: "service addresses", run: n.moving.RunAddresses}, part{name: "lost calls", run: n.moving.ReportStop},
			part{name: "standby site", run: n.moving.RunStandby})
	}
	return runParts(ctx, append(parts,
		part{name: "office", run: n.office.Run},
		part{name: "carriers", run: n.desk.Run},
		part{name: "calls", run: n.calls.Run, before: n.stepAside},
		part{name: "report", run: n.report},
		part{name: "health", run: n.checkHealth},
		part{name: "trust", run: n.followTrust},
		part{name: "watch", run: n.watch},
	), n.logger)
}

// close gives back what New took. It is safe on a Node that is half made.
func (n *Node) close() {
	if n.outward != nil {
		n.outward.CloseIdleConnections()
	}
	if n.web != nil {
		n.web.Close()
	}
	if n.monitoring != nil {
		n.monitoring.Close()
	}
	if n.voices != nil {
		n.voices.Close()
	}
	if n.video != nil {
		n.video.Close()
	}
	if n.ports != nil {
		n.ports.Close()
	}
	if n.profiles != nil {
		n.profiles.Close()
	}
	if n.cluster != nil {
		if err := n.cluster.Close(); err != nil {
			n.logger.Warn("cannot leave the cluster cleanly", "error", err)
		}
	}
	if err := n.tracer.Close(); err != nil {
		n.logger.Warn("cannot export the last call traces", "error", err)
	}
	if n.copies != nil {
		n.copies.close()
	}
	if n.office != nil {
		if err := n.office.Close(); err != nil {
			n.logger.Warn("cannot close the office state", "error", err)
		}
	}
	n.closeData()
}
