package server

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/conclave-voice/conclave/internal/contain"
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
	gauge("draining", "1 while the node, or its site, is draining.", func() float64 { return flag(n.draining.Load().On) })
	gauge("rtp_port_pairs_in_use", "RTP port pairs that have calls.", func() float64 { return float64(n.ports.InUse()) })
	gauge("rtp_sessions", "Calls that use an RTP port.", func() float64 { return float64(n.ports.Calls()) })
	counter("rtp_unclaimed_total", "Packets at RTP ports that matched no call, or more than one.",
		func() float64 { return float64(n.ports.Unclaimed()) })
	gauge("dialogs", "SIP dialogs.", func() float64 { return float64(n.sip.Stats().Dialogs) })
	gauge("unsettled", "Stays whose settlement is queued in memory because the journal write failed.",
		func() float64 { return float64(n.billing.Unsettled()) })
	gauge("forwarded_calls_mixed", "Callers in conferences at other nodes whom this node mixes.",
		func() float64 { return float64(n.calls.Members.Forwarded().Mixed) })
	gauge("forwarded_calls_relayed", "Callers in conferences at other nodes whose RTP goes through this node.",
		func() float64 { return float64(n.calls.Members.Forwarded().Relayed) })
	counter("rtp_relayed_packets_total", "RTP packets passed on between callers and other nodes.",
		func() float64 { return float64(n.calls.Members.RelayedPackets()) })
	gauge("overloaded", "1 while admission control refuses new calls to protect audio quality.",
		func() float64 { return flag(n.overloaded.Load()) })
	gauge("media_mixers", "Active mixers.", func() float64 { return float64(n.media.Load().Tickers) })
	gauge("media_forwarded_calls", "Calls whose audio is forwarded to the other party without mixing; two for each conversation.",
		func() float64 { return float64(n.media.Load().Forwarded) })
	gauge("media_workers", "Threads that mix audio; each can use one CPU.", func() float64 { return float64(n.media.Load().Workers) })
	counter("media_ticks_total", "Ticks of the media engine.", func() float64 { return float64(n.media.Load().Ticks) })
	counter("media_ticks_late_total", "Ticks that began more than 5 ms late.", func() float64 { return float64(n.media.Load().Late) })
	counter("media_ticks_skipped_total", "Ticks skipped after a stall.", func() float64 { return float64(n.media.Load().Skipped) })
	counter("media_busy_seconds_total", "Time spent in ticks, over all workers.", func() float64 { return n.media.Load().Busy.Seconds() })
	gauge("sip_transactions", "Server transactions.", func() float64 { return float64(n.sip.Stats().ServerTransactions) })
	gauge("registrations", "Registered phones of this site.",
		func() float64 { return float64(n.calls.Registrar.Bindings.Count(n.clock.Now())) })
	gauge("subscriptions", "Lamps and other subscriptions that this node serves.",
		func() float64 { return float64(n.office.Notifier.Count()) })
	gauge("carrier_problems", "Problems of carriers at this node: marked down, rejecting calls, or not registered.",
		func() float64 { return float64(len(n.desk.Problems())) })
	gauge("sip_connections", "Connections by TCP, TLS and WebSocket.", func() float64 { return float64(n.sip.Stats().Connections) })
	r.MustRegister(sipRequests{n.sip.Stats}, stayGrades{n.calls.Node.Grades.Snapshot}, contain.Panics())
	n.dataMetrics(gauge, counter)
	n.admissionMetrics(gauge, counter)
	n.recordingMetrics(gauge, counter)
	n.voiceMetrics(gauge, counter)
	n.video.Metrics(gauge, counter)
	n.stt.Metrics(gauge, counter)
	gauge("event_readers", "WebSockets that read events at this node.", func() float64 { return float64(n.events.Stats().Readers) })
	counter("events_published_total", "Events of this node that its site has accepted.",
		func() float64 { return float64(n.events.Stats().Published) })
	counter("events_dropped_total", "Events dropped because the site did not accept them in time.",
		func() float64 { return float64(n.events.Stats().Dropped) })
	counter("webhook_events_delivered_total", "Events that webhook receivers have accepted.",
		func() float64 { return float64(n.webhooks.Stats().Delivered) })
	counter("webhook_events_failed_total", "Failed webhook deliveries that are retried.",
		func() float64 { return float64(n.webhooks.Stats().Failed) })
	counter("webhook_events_given_up_total", "Events given up after days of failed deliveries.",
		func() float64 { return float64(n.webhooks.Stats().GivenUp) })
	gauge("mail_waiting", "E-mails queued for the mail server.", func() float64 { return float64(n.mail.Stats().Waiting) })
	counter("mail_sent_total", "E-mails that the mail server has accepted.", func() float64 { return float64(n.mail.Stats().Sent) })
	counter("mail_refused_total", "E-mails refused by a quota or a full queue.", func() float64 { return float64(n.mail.Stats().Refused) })
	counter("mail_failed_total", "E-mails that were queued, but never delivered.",
		func() float64 { return float64(n.mail.Stats().Failed) })
	n.observerMetrics(counter)
	n.guessMetrics(gauge, counter)
	if n.cluster != nil {
		n.clusterMetrics(gauge, counter)
	}
	return r
}

// metric registers a figure that is read when it is scraped.
type metric func(name, help string, value func() float64)

// dataMetrics are about the store, its copy, and what waits for it.
func (n *Node) dataMetrics(gauge, counter metric) {
	gauge("store_away", "1 while the database is unavailable and calls continue without it.",
		func() float64 { return flag(n.breaker.Open()) })
	counter("store_away_total", "Database outages: how often the database became unavailable.",
		func() float64 { return float64(n.breaker.Trips()) })
	gauge("copy_age_seconds", "Age of the local replica, which authorizes calls while the database is unavailable; +Inf: there is none.",
		func() float64 {
			age, ok := n.replica.Age()
			if !ok {
				return math.Inf(1)
			}
			return age.Seconds()
		})
	counter("copy_answers_total", "Queries answered by the local replica instead of the database.",
		func() float64 { return float64(n.reader.Copied()) })
	counter("copy_failures_total", "Failed refreshes of the local replica.", func() float64 { return float64(n.replica.Stats().Failed) })
	counter("offline_stays_total", "Stays that have used offline credit.", func() float64 { return float64(n.billing.Stats().Offline) })
	gauge("offline_credit_stays", "Stays whose use of offline credit has not reached the local replica yet.",
		func() float64 { return float64(n.credit.Stays()) })
	gauge("offline_credit_parts", "Number of equal shares of the site's offline credit, of which this node may use one; 0: it has none yet.",
		func() float64 { return float64(n.credit.Parts()) })
	n.failoverMetrics(gauge, counter)
	gauge("journal_records", "Journal records not yet delivered to the database.",
		func() float64 { return float64(n.journal.Stats().Waiting) })
	gauge("journal_bytes", "Size of the journal on the disk.", func() float64 { return float64(n.journal.Stats().Bytes) })
	gauge("journal_max_bytes", "Maximum size of the journal.", func() float64 { return float64(n.journal.Stats().Max) })
	gauge("journal_full", "1 while calls are refused because the journal cannot store their records.",
		func() float64 { return flag(n.full.Load() != nil) })
	gauge("journal_oldest_seconds", "Age of the oldest undelivered journal record.", func() float64 {
		oldest := n.journal.Stats().Oldest
		if oldest.IsZero() {
			return 0
		}
		return n.clock.Since(oldest).Seconds()
	})
	counter("journal_delivered_total", "Journal records delivered to the database.",
		func() float64 { return float64(n.journal.Stats().Delivered) })
	counter("journal_failures_total", "Failed journal deliveries that are retried.",
		func() float64 { return float64(n.journal.Stats().Failed) })
	gauge("journal_dead_letters", "Records that the database rejected permanently; they are in dead-letters.jsonl.",
		func() float64 { return float64(n.journal.Stats().DeadLetters) })
}

func flag(on bool) float64 {
	if on {
		return 1
	}
	return 0
}
