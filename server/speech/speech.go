package speech

import (
	"context"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

const (
	expiryInterval = time.Minute
	expiryTimeout  = 30 * time.Second
)

// Config has the dependencies of speech recognition.
type Config struct {
	Settings Settings
	Place    store.Place
	Cluster  *clustering.Cluster // nil outside a cluster
	Events   *events.Hub
	Journal  *journal.Journal
	Store    store.Transcripts
	// RetentionDays applies to the transcripts of rooms without a retention of their own. 0 keeps them for ever.
	RetentionDays int
	Clock         clockwork.Clock
	Logger        hclog.Logger
}

// System is the speech recognition of a node. Create one with New, and call Run.
type System struct {
	Recognizer *recognizer.Service
	Captions   *captions.Service
	// VoiceMail is Recognizer, or nil if messages get no text.
	VoiceMail *recognizer.Service

	config Config
}

// New returns the system. Its errors are those of Settings.Check.
func New(c Config) (*System, error) {
	recognition, err := c.Settings.recognizers()
	if err != nil {
		return nil, err
	}
	recognition.Clock, recognition.Logger = c.Clock, c.Logger
	captioning := captions.Config{Place: c.Place, Events: c.Events, Append: c.Journal.AppendTranscript, Logger: c.Logger}
	if c.Cluster != nil {
		captioning.Send = c.Cluster.Foci().ShowCaptions
	}
	captioning.Recognizer = recognizer.New(recognition)
	s := &System{Recognizer: captioning.Recognizer, Captions: captions.New(captioning), config: c}
	if c.Settings.VoiceMail {
		s.VoiceMail = s.Recognizer
	}
	if c.Cluster != nil {
		c.Cluster.ServeCaptions(s.Captions)
	}
	return s, nil
}

// Run works until ctx is done. Stop it after the calls, and before the journal and the event stream, which take the last captions.
func (s *System) Run(ctx context.Context) error {
	defer s.Captions.Close()
	var g errgroup.Group
	g.Go(func() error { return s.Recognizer.Run(ctx) })
	for range pacing.Ticks(ctx, s.config.Clock, expiryInterval) {
		s.expire(ctx)
	}
	return g.Wait()
}

// expire runs at every node, even without a recognizer, because transcripts outlast that setting.
func (s *System) expire(parent context.Context) {
	c := s.config
	ctx, cancel := context.WithTimeout(parent, expiryTimeout)
	defer cancel()
	n, err := c.Store.ExpireTranscripts(ctx, c.Clock.Now().UTC(), time.Duration(c.RetentionDays)*24*time.Hour)
	if n > 0 {
		c.Logger.Info("transcripts expired", "transcripts", n)
	}
	if err != nil && parent.Err() == nil {
		c.Logger.Warn("deleting expired transcripts failed; retrying in a minute", "error", err)
	}
}

// Metrics registers the metrics of speech recognition.
func (s *System) Metrics(gauge, counter component.Metric) {
	stats := s.Recognizer.Stats
	gauge("recognizer_sessions", "Utterances that are being recognized, or wait for it.", func() float64 { return float64(stats().Sessions) })
	counter("recognizer_utterances_total", "Utterances that a recognizer has completed.", func() float64 { return float64(stats().Done) })
	counter("recognizer_failures_total", "Failed sessions with a recognizer, even if the fallback then succeeded.",
		func() float64 { return float64(stats().Failures) })
	counter("recognizer_utterances_lost_total", "Utterances without text, because of failures or the limit of sessions.",
		func() float64 { return float64(stats().Lost) })
}
