package observers

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/sip/capture"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/version"
)

// Settings are the operator's. Package settings has their help texts.
type Settings struct {
	Traces        string // URL of an OTLP/HTTP collector, or empty
	TracesPercent int
	HEP           string // HOST:PORT of a capture server, or empty
	HEPAgent      int
	HEPKeyFile    string
}

// Checked are settings that Check has read.
type Checked struct {
	Settings
	collector, hepKey string
}

// Check validates the settings.
func (c Settings) Check() (o Checked, err error) {
	o.Settings = c
	if c.Traces != "" {
		if o.collector, err = tracing.Collector(c.Traces); err != nil {
			return o, fmt.Errorf("--traces: %w", err)
		}
	}
	if c.TracesPercent < 1 || c.TracesPercent > 100 {
		return o, fmt.Errorf("--traces-percent %d: write 1 to 100; leave out --traces to trace no call", c.TracesPercent)
	}
	if c.HEP == "" {
		if c.HEPKeyFile != "" {
			return o, errors.New("--hep-key-file without --hep: name the capture server, such as homer.example:9060")
		}
		return o, nil
	}
	if _, _, err := net.SplitHostPort(c.HEP); err != nil {
		return o, fmt.Errorf("--hep %q: %w; write HOST:PORT, such as homer.example:9060", c.HEP, err)
	}
	if c.HEPAgent < 0 || c.HEPAgent > math.MaxUint32 {
		return o, fmt.Errorf("--hep-agent %d: write a number from 0 to %d", c.HEPAgent, uint32(math.MaxUint32))
	}
	if o.hepKey, err = flagvalue.Secret(c.HEPKeyFile); err != nil {
		return o, fmt.Errorf("--hep-key-file: %w", err)
	}
	return o, nil
}

// System has the clients. Those that are not configured are nil.
type System struct {
	Tracer  *tracing.Tracer
	Capture *capture.Sender
	// Messages has the ladders of calls, and is never nil.
	Messages *ladder.Tracker
}

// New returns the clients of a node. Close the tracer.
func New(ctx context.Context, c Checked, place store.Place, clock clockwork.Clock, logger hclog.Logger) (s System, err error) {
	s.Messages = ladder.NewTracker(place.Node, clock)
	if c.collector != "" {
		s.Tracer, err = tracing.New(ctx, tracing.Config{Collector: c.collector, Percent: c.TracesPercent, Place: place,
			Version: version.Number(), Logger: logger.Named("traces")})
	}
	if c.HEP != "" {
		s.Capture = capture.New(capture.Config{Server: c.HEP, Agent: uint32(c.HEPAgent), Key: c.hepKey, Node: place.Node, Clock: clock,
			Correlation: s.Messages.Correlation, Logger: logger.Named("capture")})
	}
	return s, err
}

// Metrics registers those of the configured clients.
func (s *System) Metrics(counter component.Metric) {
	if s.Tracer != nil {
		counter("trace_spans_sent_total", "Spans that the OpenTelemetry collector has accepted.",
			func() float64 { sent, _ := s.Tracer.Spans(); return float64(sent) })
		counter("trace_spans_failed_total", "Spans whose export failed.",
			func() float64 { _, failed := s.Tracer.Spans(); return float64(failed) })
	}
	if s.Capture != nil {
		counter("hep_messages_sent_total", "SIP messages that were mirrored to the capture server.",
			func() float64 { return float64(s.Capture.Sent()) })
		counter("hep_messages_dropped_total", "SIP messages that were not mirrored: the server was unreachable, or the queue was full.",
			func() float64 { return float64(s.Capture.Dropped()) })
	}
}
