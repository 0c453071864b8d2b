package server

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/server/component"
)

// metrics reads the parts when it is scraped. Nothing is labelled by call or
// account.
func (n *Node) metrics() *prometheus.Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	gauge := func(name, help string, value func() float64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "conclave_" + name, Help: help}, value))
	}
	counter := func(name, help string, value func() float64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "conclave_" + name, Help: help}, value))
	}
	gauge("calls", "Calls in any phase.", func() float64 { return float64(n.calls.Calls()) })
	gauge("calls_in_conferences", "Calls of this node whose callers are in conferences, here or at other nodes.",
		func() float64 { return float64(n.calls.Staying()) })
	gauge("conferences", "Conferences that this node hosts.", func() float64 { return float64(n.host.Load().Conferences) })
	gauge("participants", "Seats taken in conferences of this node.", func() float64 { return float64(n.host.Load().Seats) })
	gauge("draining", "1 while the node, or its site, is draining.", func() float64 { return component.Flag(n.draining.Load().On) })
	gauge("https_certificate_overdue", "1 while the certificate of HTTPS has not been issued, or should have been renewed.",
		func() float64 { return component.Flag(n.web.CertificateOverdue()) })
	gauge("dialogs", "SIP dialogs.", func() float64 { return float64(n.sip.Stats().Dialogs) })
	gauge("forwarded_calls_mixed", "Callers in conferences at other nodes whom this node mixes.",
		func() float64 { return float64(n.calls.Members.Forwarded().Mixed) })
	gauge("forwarded_calls_relayed", "Callers in conferences at other nodes whose RTP goes through this node.",
		func() float64 { return float64(n.calls.Members.Forwarded().Relayed) })
	counter("rtp_relayed_packets_total", "RTP packets passed on between callers and other nodes.",
		func() float64 { return float64(n.calls.Members.RelayedPackets()) })
	gauge("sip_transactions", "Server transactions.", func() float64 { return float64(n.sip.Stats().ServerTransactions) })
	gauge("registrations", "Registered phones of this site.",
		func() float64 { return float64(n.calls.Registrar.Bindings.Count(n.clock.Now())) })
	counter("registrations_challenged_total", "REGISTER requests that were asked for credentials, which is no failure.",
		func() float64 { return float64(n.calls.Registrar.History.Totals().Challenged) })
	r.MustRegister(registerRefusals{n.calls.Registrar.History.Totals})
	gauge("subscriptions", "Lamps and other subscriptions that this node serves.",
		func() float64 { return float64(n.office.Notifier.Count()) })
	gauge("carrier_problems", "Problems of carriers at this node: marked down, rejecting calls, or not registered.",
		func() float64 { return float64(len(n.carrierTracker.Problems())) })
	r.MustRegister(carrierFigures{n.carrierTracker.AllFigures})
	gauge("sip_connections", "Connections by TCP, TLS and WebSocket.", func() float64 { return float64(n.sip.Stats().Connections) })
	r.MustRegister(sipRequests{n.sip.Stats}, stayGrades{n.calls.Node.MOS.Snapshot}, contain.Panics())
	gauge("setup_waiting", "New calls that wait because the node is busy.", func() float64 { return float64(n.intake.Stats().Waiting) })
	counter("setup_delayed_total", "New calls that had to wait.", func() float64 { return float64(n.intake.Stats().Delayed) })
	counter("setup_refused_total", "New calls refused with 503 for overload.", func() float64 { return float64(n.intake.Stats().Refused) })
	if relay := n.web.Relay; relay != nil {
		gauge("turn_connections", "Connections that carry browsers' media by the HTTPS port.",
			func() float64 { return float64(relay.Connections()) })
	}
	n.storage.Metrics(gauge, counter)
	n.charging.Metrics(gauge, counter)
	n.audio.Metrics(gauge, counter)
	n.recordings.Metrics(gauge, counter)
	n.integrations.Metrics(gauge, counter)
	n.stt.Metrics(gauge, counter)
	gauge("chat_file_bytes", "The part of --chat-file-space that is in use.", func() float64 { return float64(n.calls.ChatFiles.Used()) })
	n.observers.Metrics(counter)
	n.guessMetrics(gauge, counter)
	if n.cluster != nil {
		n.clusterMetrics(gauge, counter)
	}
	return r
}

// guessMetrics are about who guesses access codes and passwords.
func (n *Node) guessMetrics(gauge, counter component.Metric) {
	gauge("guessers_locked_out", "Callers and networks that are locked out after too many wrong access codes or passwords.",
		func() float64 { return float64(n.guard.Stats().Locked) })
	gauge("guessing_strained", "Code spaces and SIP users under a guessing attack from changing numbers or networks.",
		func() float64 { return float64(n.guard.Stats().Strained) })
	counter("guesses_wrong_total", "Wrong access codes and passwords at this node, without those of callers that are locked out.",
		func() float64 { return float64(n.guard.Stats().Wrong) })
	counter("guessers_forgotten_total", "Callers whose failed attempts were evicted because the table was full.",
		func() float64 { return float64(n.guard.Stats().Forgotten) })
}
