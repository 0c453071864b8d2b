package integrations

import (
	"net/http"
	"net/netip"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/speech"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
)

// Config has a System's dependencies.
type Config struct {
	Settings
	TTS     sounds.Speech // from Settings.Check
	Place   store.Place
	Storage *storage.System
	IsOwn   func(netip.Addr) bool // an address of this machine
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// System is a node's integrations.
type System struct {
	Events  *events.Hub
	Mail    *mail.Mailer
	Clients *tunnel.Hub
	Parsers *isolate.Workers
	Reach   webhook.Reach
	Push    *push.Gateways

	config   Config
	webhooks *webhook.Deliverer
	pusher   webhook.Pusher
	outward  *http.Transport // nil before Applications
}

// New returns a system that must be closed.
func New(c Config) (*System, error) {
	s := &System{
		config: c, Clients: tunnel.NewHub(c.Place, c.Clock), Parsers: isolate.NewWorkers(c.Logger.Named("isolate")),
		Events: events.New(events.Config{Site: c.Place.Site, Keep: c.EventsKept, Clock: c.Clock, Logger: c.Logger.Named("events")}),
		Reach:  webhook.Reach{Private: c.WebhookPrivate, Own: c.IsOwn},
	}
	s.webhooks = webhook.New(c.Storage.Store, s.Reach, c.Clock, c.Logger.Named("webhook"))
	s.pusher = webhook.NewPusher(c.Clock)
	s.Push = &push.Gateways{List: c.Storage.Replica.PushGateways, Post: s.pusher.Post, Clock: c.Clock, Logger: c.Logger.Named("push")}
	return s, s.openMail()
}

// Applications returns the clients for customers' applications, whose addresses are restricted like those of webhooks.
func (s *System) Applications(stt *speech.System, share func() float64) program.Config {
	reach := s.Reach
	s.outward = &http.Transport{DialContext: reach.Dial, MaxResponseHeaderBytes: 16 << 10, MaxIdleConnsPerHost: 16, MaxIdleConns: 256,
		// Node.js closes a connection after 5 s, and a request that meets that would fail.
		IdleConnTimeout: 4 * time.Second}
	return program.Config{Check: reach.CheckURL, Dial: reach.Dial, Connections: program.NewConnections(),
		Clients: s.Clients, Clock: s.config.Clock, Logger: s.config.Logger.Named("program"),
		Client: &http.Client{Transport: s.outward,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
		Audio: audiostream.NewIntake(s.Parsers, share), Recognizer: stt.Recognizer,
		Sounds: sounds.New(sounds.Config{Client: &http.Client{Transport: s.outward}, Speech: s.config.TTS, Workers: s.Parsers,
			ProcessorShare: quota.ProcessorShare(share).Twice(), Clock: s.config.Clock, Logger: s.config.Logger.Named("program")})}
}

// AddTo lists its components. leads reports whether this node gives its site's events to the webhooks.
func (s *System) AddTo(l *component.List, leads func() bool) {
	l.Add("webhooks", s.webhooks.Run)
	l.Add("mail", s.Mail.Run)
	l.Add("events", s.Events.Run)
	l.Add("events for webhooks", (&webhook.Feed{Store: s.config.Storage.Store, Hub: s.Events, Deliverer: s.webhooks, Leads: leads}).Run)
}

// Close closes the idle connections to applications and push gateways.
func (s *System) Close() error {
	s.pusher.Close()
	if s.outward != nil {
		s.outward.CloseIdleConnections()
	}
	return nil
}

// Metrics registers its metrics.
func (s *System) Metrics(gauge, counter component.Metric) {
	gauge("event_readers", "WebSockets that read events at this node.", func() float64 { return float64(s.Events.Stats().Readers) })
	counter("events_published_total", "Events of this node that its site has accepted.",
		func() float64 { return float64(s.Events.Stats().Published) })
	counter("events_dropped_total", "Events dropped because the site did not accept them in time.",
		func() float64 { return float64(s.Events.Stats().Dropped) })
	counter("webhook_events_delivered_total", "Events that webhook receivers have accepted.",
		func() float64 { return float64(s.webhooks.Stats().Delivered) })
	counter("webhook_events_failed_total", "Failed webhook deliveries that are retried.",
		func() float64 { return float64(s.webhooks.Stats().Failed) })
	counter("webhook_events_given_up_total", "Events given up after days of failed deliveries.",
		func() float64 { return float64(s.webhooks.Stats().GivenUp) })
	counter("pushes_total", "Requests to push gateways.", func() float64 { return float64(s.Push.Sent.Load()) })
	counter("pushes_failed_total", "Requests that a push gateway has refused, or has not answered.",
		func() float64 { return float64(s.Push.Failed.Load()) })
	gauge("mail_waiting", "E-mails queued for the mail server.", func() float64 { return float64(s.Mail.Stats().Waiting) })
	counter("mail_sent_total", "E-mails that the mail server has accepted.", func() float64 { return float64(s.Mail.Stats().Sent) })
	counter("mail_refused_total", "E-mails refused by a quota or a full queue.", func() float64 { return float64(s.Mail.Stats().Refused) })
	counter("mail_failed_total", "E-mails that were queued, but never delivered.",
		func() float64 { return float64(s.Mail.Stats().Failed) })
}
