package tracing

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// node returns a node's tracer, which records its spans.
func node(t *testing.T, percent int, name string) (*Tracer, func() tracetest.SpanStubs) {
	kept := tracetest.NewInMemoryExporter()
	tracer := newTracer(Config{Percent: percent, Place: store.Place{Site: "s", Node: name}, Logger: hclog.NewNullLogger()}, &sender{SpanExporter: kept})
	t.Cleanup(func() { _ = tracer.Close() })
	return tracer, func() tracetest.SpanStubs {
		if err := tracer.provider.ForceFlush(t.Context()); err != nil {
			t.Error(err)
		}
		return kept.GetSpans()
	}
}

var began = time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)

// walk notes steps that are a second apart, written as "step outcome".
func walk(trail *Trail, from int, steps ...string) {
	for i, s := range steps {
		step, outcome, _ := strings.Cut(s, " ")
		trail.Step(store.CallStep{At: began.Add(time.Duration(from+i) * time.Second), Step: step, Outcome: outcome})
	}
}

// A call that loses its remote focus and then its ingress has one trace across three nodes.
func TestTraceOfThreeNodes(t *testing.T) {
	a, spansOfA := node(t, 100, "a")
	b, spansOfB := node(t, 100, "b")
	c, spansOfC := node(t, 100, "c")
	call := store.Call{ID: store.NewCallID(), StartedAt: began}
	first := a.Call(call)
	walk(first, 0, "invite ok", "rule ok", "answer ok", "code wrong", "code ok", "forward ok")
	focus := b.Focus(call.ID, store.NewParticipantID(), store.Place{Node: "a"}, began.Add(5*time.Second))
	walk(focus, 5, "invite ok", "join ok")
	walk(first, 6, "move begun", "move ok")
	focus.Leave(began.Add(7 * time.Second))
	first.Leave(began.Add(8 * time.Second))
	last := c.Call(call)
	walk(last, 9, "take-over ok", "move ok", "release limit", "end ok")
	call.EndedAt, call.Cause = began.Add(20*time.Second), store.CauseLimit
	last.End(call)

	id := uuid.MustParse(string(call.ID))
	var names []string
	for _, spans := range []tracetest.SpanStubs{spansOfA(), spansOfB(), spansOfC()} {
		for _, s := range spans {
			if s.SpanContext.TraceID() != [16]byte(id) {
				t.Errorf("%s is of trace %s", s.Name, s.SpanContext.TraceID())
			}
			if s.Name == "call" && (s.Parent.IsValid() || !s.EndTime.Equal(call.EndedAt) || !s.StartTime.Equal(began)) {
				t.Errorf("the call: %+v", s)
			}
			if s.Name != "call" && s.Parent.SpanID() != rootOf(id) {
				t.Errorf("%s is under %s", s.Name, s.Parent.SpanID())
			}
			names = append(names, s.Name)
		}
		names = append(names, "|")
	}
	want := "setup dialogue conference move conference | focus | move conference farewell call |"
	if got := strings.Join(names, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// Failures are marked where a reader looks first.
func TestFailuresStandOut(t *testing.T) {
	a, spans := node(t, 100, "a")
	call := store.Call{ID: store.NewCallID(), StartedAt: began, EndedAt: began.Add(time.Second), SIPStatus: 503, Cause: store.CauseLimit}
	trail := a.Call(call)
	walk(trail, 0, "invite ok", "capacity refused")
	trail.End(call)
	if got := spans(); len(got) != 2 || got[0].Name != "setup" || got[0].Status.Code != codes.Error {
		t.Errorf("%+v", got)
	}
}

// All nodes sample the same calls, at about the configured rate.
func TestShare(t *testing.T) {
	a, _ := node(t, 20, "a")
	isSampled := 0
	for range 5000 {
		if a.isSampled(uuid.Must(uuid.NewV7())) {
			isSampled++
		}
	}
	if isSampled < 800 || isSampled > 1200 {
		t.Errorf("%d of 5000 calls were traced, not some 1000", isSampled)
	}
	var none *Tracer
	trail := none.Call(store.Call{ID: store.NewCallID()})
	walk(trail, 0, "invite ok")
	trail.End(store.Call{})
	if err := none.Close(); err != nil {
		t.Error(err)
	}
}

func TestCollector(t *testing.T) {
	for text, want := range map[string]string{
		"http://127.0.0.1:4318": "http://127.0.0.1:4318/v1/traces", "https://x.example/otlp/v1/traces": "https://x.example/otlp/v1/traces",
		"127.0.0.1:4318": "", "ftp://x": "", "": "",
	} {
		got, err := Collector(text)
		if got != want || (err == nil) != (want != "") || err != nil && !strings.Contains(err.Error(), "http://127.0.0.1:4318") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

type broken struct{ sdk.SpanExporter }

func (broken) ExportSpans(context.Context, []sdk.ReadOnlySpan) error { return errors.New("no answer") }
func (broken) Shutdown(context.Context) error                        { return nil }

// While the collector is unavailable, spans are dropped and failures are logged occasionally.
func TestCollectorIsUnavailable(t *testing.T) {
	var log strings.Builder
	s := &sender{SpanExporter: broken{}, to: "http://x", logger: hclog.New(&hclog.LoggerOptions{Output: &log})}
	for range 3 {
		if err := s.ExportSpans(t.Context(), make([]sdk.ReadOnlySpan, 5)); err != nil {
			t.Error(err)
		}
	}
	if s.failed.Load() != 15 || strings.Count(log.String(), "\n") != 1 || !slices.Contains(strings.Fields(log.String()), "collector=http://x") {
		t.Errorf("%d are lost; the log: %s", s.failed.Load(), log.String())
	}
}
