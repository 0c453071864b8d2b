package server

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/sip/capture"
	"github.com/conclave-voice/conclave/version"
)

// observers are the settings of other systems that see calls: an OpenTelemetry collector and a
// capture server. An empty one is not used.
type observers struct {
	collector string // URL of OpenTelemetry's
	hepKey    string
}

// observers checks them.
func (c Config) observers() (observers, error) {
	var o observers
	var err error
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
	if c.HEPKeyFile != "" {
		text, err := os.ReadFile(c.HEPKeyFile)
		if err != nil {
			return o, fmt.Errorf("--hep-key-file: %w", err)
		}
		o.hepKey = strings.TrimSpace(string(text))
	}
	return o, nil
}

// openObservers makes what other systems see calls by.
func (n *Node) openObservers(ctx context.Context, s settings) (err error) {
	if s.observers.collector != "" {
		if n.tracer, err = tracing.New(ctx, tracing.Config{Collector: s.observers.collector, Percent: n.config.TracesPercent,
			Place: n.run.Place, Version: version.Number(), Logger: n.logger.Named("traces")}); err != nil {
			return err
		}
	}
	if n.config.HEP != "" {
		n.capture = capture.New(capture.Config{Server: n.config.HEP, Agent: uint32(n.config.HEPAgent), Key: s.observers.hepKey,
			Node: n.run.Node, Clock: n.clock, Logger: n.logger.Named("capture")})
	}
	return nil
}

// observerMetrics are there when the observers are.
func (n *Node) observerMetrics(counter metric) {
	if n.tracer != nil {
		counter("trace_spans_sent_total", "Spans that the OpenTelemetry collector has accepted.",
			func() float64 { sent, _ := n.tracer.Spans(); return float64(sent) })
		counter("trace_spans_failed_total", "Spans whose export failed.",
			func() float64 { _, failed := n.tracer.Spans(); return float64(failed) })
	}
	if n.capture != nil {
		counter("hep_messages_sent_total", "SIP messages that were mirrored to the capture server.",
			func() float64 { return float64(n.capture.Sent()) })
		counter("hep_messages_dropped_total", "SIP messages that were not mirrored: the server was unreachable, or the queue was full.",
			func() float64 { return float64(n.capture.Dropped()) })
	}
}
