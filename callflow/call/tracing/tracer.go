package tracing

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/conclave-voice/conclave/store"
)

// Config is what a Tracer needs.
type Config struct {
	// Collector is the URL of an OTLP/HTTP receiver, such as http://127.0.0.1:4318. Without a
	// path it is /v1/traces. Headers come from OTEL_EXPORTER_OTLP_HEADERS, as everywhere.
	Collector string
	Percent   int // share of traced calls, 1 to 100; the same at all nodes
	Place     store.Place
	Version   string
	Logger    hclog.Logger
}

const (
	// maxWaiting bounds the queue of unsent spans. Further ones are dropped.
	maxWaiting = 8192
	// exportTimeout bounds each request to the collector, and the final flush when the node stops.
	exportTimeout = 5 * time.Second
	// warnInterval is the minimum time between logged failures.
	warnInterval = time.Minute
)

// Tracer traces calls. A nil Tracer does nothing. Create it with New, and call Close.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
	percent  uint64
	sender   *sender
}

// New returns a Tracer. It does not contact the collector before the first export.
func New(ctx context.Context, c Config) (*Tracer, error) {
	target, err := Collector(c.Collector)
	if err != nil {
		return nil, err
	}
	exporter, err := otlptracehttp.New(ctx, otlptracehttp.WithEndpointURL(target), otlptracehttp.WithTimeout(exportTimeout))
	if err != nil {
		return nil, fmt.Errorf("traces to %s: %w", c.Collector, err)
	}
	s := &sender{SpanExporter: exporter, logger: c.Logger, to: target}
	return newTracer(c, s), nil
}

func newTracer(c Config, s *sender) *Tracer {
	provider := sdk.NewTracerProvider(
		sdk.WithBatcher(s, sdk.WithMaxQueueSize(maxWaiting), sdk.WithExportTimeout(exportTimeout)),
		sdk.WithIDGenerator(ids{}),
		sdk.WithSampler(sdk.AlwaysSample()), // Tracer.isSampled has decided
		sdk.WithResource(resource.NewSchemaless(
			attribute.String("service.name", "conclave"),
			attribute.String("service.version", c.Version),
			attribute.String("service.instance.id", c.Place.Node),
			attribute.String("conclave.site", c.Place.Site),
			attribute.String("conclave.node", c.Place.Node),
		)),
	)
	return &Tracer{provider: provider, tracer: provider.Tracer("github.com/conclave-voice/conclave"), percent: uint64(c.Percent), sender: s}
}

// Collector returns the full export URL, or an error that describes the expected form.
func Collector(text string) (string, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return "", fmt.Errorf("%q is not the URL of an OTLP/HTTP collector; write one such as http://127.0.0.1:4318", text)
	}
	if strings.Trim(u.Path, "/") == "" {
		u.Path = "/v1/traces"
	}
	return u.String(), nil
}

// Close flushes and stops the tracer. It is idempotent.
func (t *Tracer) Close() error {
	if t == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), exportTimeout)
	defer cancel()
	return t.provider.Shutdown(ctx)
}

// Spans returns the numbers of exported and failed spans.
func (t *Tracer) Spans() (sent, failed uint64) { return t.sender.sent.Load(), t.sender.failed.Load() }

// isSampled reports whether a call is traced. All nodes agree, because it depends on the call's id, whose last 56 bits are random (RFC
// 9562 section 5.7).
func (t *Tracer) isSampled(id uuid.UUID) bool {
	random := binary.BigEndian.Uint64(id[8:]) & (1<<56 - 1)
	return random/((1<<56)/100+1) < t.percent
}

// spanIDsKey is the context key for the ids of the next span.
type spanIDsKey struct{}

// ids derives the ids of a call's span from the call's id. Other spans get random ones.
type ids struct{}

func (ids) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	if id, ok := ctx.Value(spanIDsKey{}).(uuid.UUID); ok {
		return trace.TraceID(id), rootOf(id)
	}
	random := uuid.New()
	return trace.TraceID(random), rootOf(uuid.New())
}

func (ids) NewSpanID(context.Context, trace.TraceID) trace.SpanID { return rootOf(uuid.New()) }

// rootOf returns the second half of an id, which is mostly random and never zero.
func rootOf(id uuid.UUID) trace.SpanID { return trace.SpanID(id[8:]) }

// sender passes spans to the exporter, and counts the outcomes.
type sender struct {
	sdk.SpanExporter
	logger       hclog.Logger
	to           string
	sent, failed atomic.Uint64
	warnedAt     time.Time // owned by the batcher's goroutine
}

// ExportSpans never fails, because the SDK would call its global error handler.
func (s *sender) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := s.SpanExporter.ExportSpans(ctx, spans)
	if err == nil {
		s.sent.Add(uint64(len(spans)))
		return nil
	}
	s.failed.Add(uint64(len(spans)))
	if time.Since(s.warnedAt) >= warnInterval {
		s.warnedAt = time.Now()
		s.logger.Warn("exporting traces failed: traces are lost, calls are not affected", "collector", s.to, "error", err)
	}
	return nil
}
