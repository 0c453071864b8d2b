package e2e

import (
	"encoding/hex"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	spans "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

// openTelemetry is a collector that stores its input.
type openTelemetry struct {
	*httptest.Server
	mu   sync.Mutex
	kept []span
}

type span struct {
	node string
	*spans.Span
}

func startCollector(t *testing.T) *openTelemetry {
	c := &openTelemetry{}
	c.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		var request collector.ExportTraceServiceRequest
		if err != nil || r.URL.Path != "/v1/traces" || proto.Unmarshal(body, &request) != nil {
			t.Errorf("%s %s: %d bytes, %v", r.Method, r.URL, len(body), err)
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, of := range request.ResourceSpans {
			node := ""
			for _, a := range of.Resource.Attributes {
				if a.Key == "conclave.node" {
					node = a.Value.GetStringValue()
				}
			}
			for _, scope := range of.ScopeSpans {
				for _, s := range scope.Spans {
					c.kept = append(c.kept, span{node, s})
				}
			}
		}
	}))
	t.Cleanup(c.Close)
	return c
}

// find returns a trace's span by name, or nil.
func (c *openTelemetry) find(trace, name string) *span {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.kept, func(s span) bool { return hex.EncodeToString(s.TraceId) == trace && s.Name == name }); i >= 0 {
		return &c.kept[i]
	}
	return nil
}

// A call answered at one site and mixed at another is one trace, with the call's ID and both nodes' spans.
func TestCallIsOneTrace(t *testing.T) {
	t.Parallel()
	node.Several(t) // build it before the test's deadline starts
	ctx := within(t, 180*time.Second)
	sink := startCollector(t)
	c := startClusterWith(t, ctx, flags{"--traces", sink.URL}, []string{"a1"}, []string{"b1"})
	p := c.call(0, "b1")
	entered(t, ctx, c.nodes["b1"], 1)
	must(t, p.Hangup(ctx))
	var calls []struct{ ID string }
	await(t, ctx, "the call in the list of calls", func() (string, bool) {
		must(t, json.Unmarshal([]byte(command(t, ctx, c.nodes["b1"], "calls", "list", "-o", "json")), &calls))
		return "", len(calls) == 1
	})
	trace := strings.ReplaceAll(calls[0].ID, "-", "")
	root := await(t, ctx, "the call's trace", func() (*span, bool) { s := sink.find(trace, "call"); return s, s != nil })
	if root.node != "b1" || len(root.ParentSpanId) != 0 {
		t.Errorf("the call is a span of %s under %x", root.node, root.ParentSpanId)
	}
	for name, node := range map[string]string{"setup": "b1", "dialogue": "b1", "conference": "b1", "focus": "a1"} {
		s := await(t, ctx, "the span "+name, func() (*span, bool) { s := sink.find(trace, name); return s, s != nil })
		if s.node != node || string(s.ParentSpanId) != string(root.SpanId) || s.EndTimeUnixNano < s.StartTimeUnixNano || len(s.Events) == 0 {
			t.Errorf("%s: of %s, under %x, %d events; the call is %x", name, s.node, s.ParentSpanId, len(s.Events), root.SpanId)
		}
	}
}

// A capture server gets each SIP message unchanged, except for access code digits sent by INFO.
func TestSIPIsMirrored(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	defer server.Close()
	n := node.Start(t, node.Options{Flags: []string{"--hep", server.LocalAddr().String(), "--hep-agent", "17"}})
	must(t, n.WaitReady(ctx))
	call := sipp.Call(t, ctx, sipp.Caller{Target: n.SIP(), Number: number, Steps: []sipp.Step{sipp.Wait(500 * time.Millisecond), sipp.Info(guestCode), sipp.Wait(time.Second)}})
	if call.Successful != 1 {
		t.Errorf("%v\n%s", call, call.Errors)
	}
	seen := map[string]int{}
	packet := make([]byte, 65536)
	must(t, server.SetReadDeadline(time.Now().Add(30*time.Second)))
	for seen["BYE "] == 0 || seen["SIP/2.0 200 OK"] == 0 || seen["INFO "] < len(guestCode) {
		size, _, err := server.ReadFrom(packet)
		if err != nil {
			t.Fatalf("%v; seen: %v", err, seen)
		}
		text := string(packet[:size])
		if !strings.HasPrefix(text, "HEP3") {
			t.Fatalf("no HEPv3: %q", text)
		}
		for _, method := range []string{"INVITE ", "INFO ", "BYE ", "SIP/2.0 200 OK"} {
			if strings.Contains(text, method) && !strings.Contains(text, "CSeq: "+method) {
				seen[method]++
			}
		}
		if _, body, _ := strings.Cut(text, "\r\n\r\n"); strings.Contains(text, "INFO sip:") && strings.ContainsAny(body, "0123456789") {
			t.Errorf("a digit can be read: %q", body)
		}
	}
}
