package server

import (
	"context"
	"io"
	"net"
	"path/filepath"

	"github.com/conclave-voice/conclave/internal/procs"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/devmode"
)

// TakeProcessors helps audio to be on time, and an idle node to cost little. It is for the only node of a program, before Run.
func (n *Node) TakeProcessors() {
	n.audio.Engine.TakeProcessors()
	n.ownsProcess = true
}

// Run serves until ctx is done, then lets go of all calls and stops.
func (n *Node) Run(ctx context.Context, out io.Writer) error {
	defer n.close()
	n.ready.Store(true)
	n.joined.Store(n.cluster == nil)
	n.admit()
	components := n.components()
	if n.config.Seed && !n.storage.Breaker.Open() {
		if err := n.showBanner(ctx, out, &components); err != nil && ctx.Err() == nil { // a stop is no failure
			return err
		}
	}
	n.logger.Info("ready", "site", n.run.Site, "node", n.run.Node, "sip", n.sip.Addrs()[0].Addr.String(), "http", n.web.Addr().String())
	return components.Run(ctx, n.logger)
}

// showBanner prints the banner of conclave dev. With a domain it adds a component for that, because the links need the certificate.
func (n *Node) showBanner(ctx context.Context, out io.Writer, l *component.List) error {
	banner := devmode.Banner{SIP: n.sip.Addrs(), PhoneServer: n.phoneServer(), HTTP: n.web.Addr().(*net.TCPAddr).AddrPort(),
		Monitoring: n.web.Monitoring, HTTPS: n.web.HTTPS != nil, SelfSignedFile: n.web.SelfSignedFile, Open: n.web.TrustsLoopback(),
		PortalURL: n.web.PortalURL, DataDir: n.config.DataDir, Realm: n.config.Calls.Realm}
	if n.web.ACME == nil {
		return banner.Print(ctx, out, n.storage.Store, n.clock.Now())
	}
	l.Add("banner", func(ctx context.Context) error {
		banner.NoCertificate = n.web.ACME.Await(ctx)
		if err := banner.Print(ctx, out, n.storage.Store, n.clock.Now()); err != nil && ctx.Err() == nil {
			return err
		}
		<-ctx.Done()
		return nil
	})
	return nil
}

// components are in the order of their start. They stop in reverse, so the calls go first and the database last.
func (n *Node) components() (l component.List) {
	n.storage.AddDatabase(&l, n.cluster)
	n.audio.AddTo(&l)
	n.charging.AddTo(&l)
	n.recordings.AddTo(&l)
	n.web.AddTo(&l, n.monitor)
	l.Add("intake", n.intake.Run)
	l.Add("prompts", n.prompts.Run)
	l.Add("history", n.keepHistory)
	l.Add("symptoms", n.sampleSymptoms)
	for _, c := range n.checked.tls.certificates {
		if c != n.web.HTTPS {
			l.Add("certificate "+c.File(), func(ctx context.Context) error { return c.Watch(ctx, n.clock, n.logger.Named("sip")) })
		}
	}
	if n.cluster != nil {
		l.Add("cluster", func(ctx context.Context) error { return n.cluster.Run(ctx, n.seats) })
		l.Add("copies of journals", n.storage.Mirror.Run)
		l.Add("joining", n.join)
		l.Add("evacuation", n.evacuate)
		l.Add("media links", n.audio.Links.Run)
	}
	n.integrations.AddTo(&l, func() bool { return n.cluster == nil || n.cluster.Raft().Leading })
	l.Add("speakers", func(ctx context.Context) error { return n.integrations.Events.WatchSpeakers(ctx, n.host) })
	l.Add("chat files", n.calls.RunChatFiles)
	l.Add("speech recognition", n.stt.Run)
	l.Add("conferences", n.host.Run)
	l.Add("HTTP", n.serveAPI)
	n.addCalls(&l)
	l.Add("scrubbing", n.scrubbing().Run)
	l.Add("report", n.report)
	l.Add("health", n.checkHealth)
	l.Add("trust", n.followTrust)
	l.Add("watch", n.watch)
	if n.ownsProcess {
		l.Add("processors", procs.Run)
	}
	return l
}

func (n *Node) addCalls(l *component.List) {
	if n.testCallee != nil {
		l.Add("test phone", n.testCallee.Run)
	}
	if n.cluster != nil {
		l.Add("custody", func(ctx context.Context) error { return n.cluster.Custody().Run(ctx, n.calls) })
		l.Add("TLS to other nodes", func(ctx context.Context) error { return n.cluster.Encryption().Run(ctx, n.sip) })
	}
	if n.observers.Capture != nil {
		l.Add("capture", n.observers.Capture.Run)
	}
	l.Add("captures on demand", n.captures.Recorder.Run)
	l.Add("registrations", n.bindings.Run)
	l.Add("history of registrations", n.registrationHistory().Run)
	l.Add("SIP", n.sip.Run)
	if n.cluster != nil {
		l.Add("service addresses", n.moving.RunAddresses)
		l.Add("lost calls", n.moving.ReportStop)
		l.Add("standby site", n.moving.RunStandby)
	}
	l.Add("office", n.office.Run)
	l.Add("erasures", n.storage.PersonalData.Eraser.Run)
	l.Add("carriers' figures", func(ctx context.Context) error {
		return n.carrierTracker.Trends.Run(ctx, filepath.Join(n.config.DataDir, "carrier-figures.json"), n.logger)
	})
	l.Add("answer ratios", n.carrierTracker.AnswerRatios.Run)
	l.Add("carriers", n.carrierTracker.Run)
	*l = append(*l, component.Component{Name: "calls", Run: n.calls.Run, BeforeStop: n.stepAside})
}
