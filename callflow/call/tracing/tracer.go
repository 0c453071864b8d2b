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
	Percent   int // of the calls that are traced, 1 to 100, the same at all nodes
	Place     store.Place
	Version   string
	Logger    hclog.Logger
}

const (
	// maxWaiting spans wait to be sent. When that many do, further ones are dropped.
	maxWaiting = 8192
	// patience is how long the collector may take for one request, and how long the spans
	// that are left may take when the node stops.
	patience = 5 * time.Second
	// complaints are not logged more often than this.
	complaints = time.Minute
)

// Tracer makes traces of calls. A nil one makes none. Make one with New; call Close.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
	percent  uint64
	sender   *sender
}

// New makes a tracer. Whether the collector is there is found out when there is something
// to send.
func New(ctx context.Context, c Config) (*Tracer, error) {
	target, err := Collector(c.Collector)
	if err != nil {
		return nil, err
	}
	exporter, err := otlptracehttp.New(ctx, otlptracehttp.WithEndpointURL(target), otlptracehttp.WithTimeout(patience))
	if err != nil {
		return nil, fmt.Errorf("traces to %s: %w", c.Collector, err)
	}
	s := &sender{SpanExporter: exporter, logger: c.Logger, to: target}
	return newTracer(c, s), nil
}

func newTracer(c Config, s *sender) *Tracer {
	provider := sdk.NewTracerProvider(
		sdk.WithBatcher(s, sdk.WithMaxQueueSize(maxWaiting), sdk.WithExportTimeout(patience)),
		sdk.WithIDGenerator(ids{}),
		sdk.WithSampler(sdk.AlwaysSample()), // Tracer.chosen has decided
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

// Collector is the whole URL that spans go to, or an error that says what to write.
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

// Close sends what is left, and ends the tracer. A second call does nothing.
func (t *Tracer) Close() error {
	if t == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return t.provider.Shutdown(ctx)
}

// Spans is how many spans the collector has taken, and how many it has not.
func (t *Tracer) Spans() (sent, failed uint64) { return t.sender.sent.Load(), t.sender.failed.Load() }

// chosen says whether a call is traced. All nodes come to the same answer, for it is in the
// call's id, whose last 56 bits are random (RFC 9562 section 5.7).
func (t *Tracer) chosen(id uuid.UUID) bool {
	random := binary.BigEndian.Uint64(id[8:]) & (1<<56 - 1)
	return random/((1<<56)/100+1) < t.percent
}

// wanted is the key of the ids of a span that is about to begin.
type wanted struct{}

// ids gives the span of a call the ids that follow from the call's, and all others random ones.
type ids struct{}

func (ids) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	if id, ok := ctx.Value(wanted{}).(uuid.UUID); ok {
		return trace.TraceID(id), rootOf(id)
	}
	random := uuid.New()
	return trace.TraceID(random), rootOf(uuid.New())
}

func (ids) NewSpanID(context.Context, trace.TraceID) trace.SpanID { return rootOf(uuid.New()) }

// rootOf is the second half of an id: nearly all of it is random, and it is never zero.
func rootOf(id uuid.UUID) trace.SpanID { return trace.SpanID(id[8:]) }

// sender hands spans to the exporter, and counts what becomes of them.
type sender struct {
	sdk.SpanExporter
	logger       hclog.Logger
	to           string
	sent, failed atomic.Uint64
	complained   time.Time // the batcher's goroutine alone is here
}

// ExportSpans never fails: the SDK would tell its global error handler.
func (s *sender) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := s.SpanExporter.ExportSpans(ctx, spans)
	if err == nil {
		s.sent.Add(uint64(len(spans)))
		return nil
	}
	s.failed.Add(uint64(len(spans)))
	if time.Since(s.complained) >= complaints {
		s.complained = time.Now()
		s.logger.Warn("exporting traces failed: traces are lost, calls are not affected", "collector", s.to, "error", err)
	}
	return nil
}
