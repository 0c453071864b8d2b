package callflow

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// identifying records the caller's identity, and refuses the call.
type identifying struct {
	engine *Engine
	calls  chan *call.Call
}

func (h identifying) ServeInvite(_ context.Context, in *signaling.Invite) {
	c := h.engine.newCall(in)
	if in.Header("X-Trusted") != nil {
		h.engine.identifyAsserted(c, in)
	}
	c.Flush()
	h.calls <- c
	_ = in.Reject(signaling.Rejection{Status: 404})
}

// Only a trusted network may assert an identity. Privacy hides a caller from other callers, but not in the call's records.
func TestCallerIdentification(t *testing.T) {
	traces := lastTrace{steps: make(chan []store.CallStep, 1)}
	e := New(Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(), Tracing: call.Tracing{Store: traces}})
	var running sync.WaitGroup
	running.Go(func() { _ = e.Node.Run(t.Context(), func() { <-t.Context().Done() }, func() {}) })
	t.Cleanup(running.Wait)
	h := identifying{engine: e, calls: make(chan *call.Call, 1)}
	endpoint, address := listen(t, h)
	anonymous := signaling.Party{User: "anonymous", Host: "anonymous.invalid", Display: "Anonymous"}
	alice := signaling.Party{User: "alice", Host: "example.com"}
	const asserted = "P-Asserted-Identity: "
	for _, c := range []struct {
		from     signaling.Party
		headers  string
		who      string
		toOthers string
		trace    string
	}{
		{alice, "", "alice", "alice", ""},
		{signaling.Party{User: "%2B4989123456", Host: "example.com"}, "", "+4989123456", "+4989123456", ""},
		{signaling.Party{User: "+49-89-123456;cpc=ordinary", Host: "example.com"}, "", "+4989123456", "+4989123456", ""},
		{signaling.Party{User: "bob", Host: "example.com", Display: "M\xfcller \x80"}, "", "bob", "bob", "Müller €"},
		{alice, asserted + "<sip:+4989123456@example.com>", "alice", "alice", ""},
		{alice, "Privacy: id", "alice", "anonymous", ""},
		{anonymous, "", "anonymous", "anonymous", "Anonymous"},

		{alice, "X-Trusted: yes", "alice", "alice", ""},
		{alice, "X-Trusted: yes|" + asserted + `"Cullen" <sip:+4989123456;npdi@example.com>`, "+4989123456", "+4989123456", "Cullen"},
		{alice, "X-Trusted: yes|" + asserted + "<sip:cullen@example.com>, <tel:+1-408-555-0100>", "+14085550100", "+14085550100", "asserted: +14085550100"},
		{alice, "X-Trusted: yes|" + asserted + "<tel:+14085550100>|" + asserted + "<sip:cullen@example.com>", "+14085550100", "+14085550100", ""},
		{alice, "X-Trusted: yes|" + asserted + "<sip:cullen@example.com>", "cullen", "cullen", ""},
		{alice, "X-Trusted: yes|" + asserted + "not an address", "alice", "alice", ""},
		{anonymous, "X-Trusted: yes|" + asserted + "<tel:+14085550100>", "+14085550100", "anonymous", ""},
		{anonymous, "X-Trusted: yes|Privacy: none|" + asserted + "<tel:+14085550100>", "+14085550100", "+14085550100", ""},
		{alice, "X-Trusted: yes|Privacy: user;id;critical|" + asserted + "<tel:+14085550100>", "+14085550100", "anonymous", ""},
		{alice, "X-Trusted: yes|Privacy: session|" + asserted + "<tel:+14085550100>", "+14085550100", "+14085550100", ""},
	} {
		var headers []signaling.Header
		for line := range strings.SplitSeq(c.headers, "|") {
			if name, value, found := strings.Cut(line, ": "); found {
				headers = append(headers, signaling.Header{Name: name, Value: value})
			}
		}
		_, _, err := endpoint.Dial(t.Context(), signaling.DialRequest{Target: "sip:room@" + address, From: c.from, Headers: headers}, nobodysCall{})
		if err == nil {
			t.Fatal("the call was answered")
		}
		got, steps := <-h.calls, <-traces.steps
		if got.Row.From != c.who || got.PublicName() != c.toOthers || !traced(steps, c.trace) {
			t.Errorf("%v, %s: %q, to others %q, trace %+v", c.from, c.headers, got.Row.From, got.PublicName(), steps)
		}
	}
}

// lastTrace delivers the steps of each trace that is written.
type lastTrace struct {
	call.Traces
	steps chan []store.CallStep
}

func (l lastTrace) PutTrace(ctx context.Context, _ store.Call, steps []store.CallStep) error {
	return l.AppendCallSteps(ctx, steps)
}

func (l lastTrace) AppendCallSteps(_ context.Context, steps []store.CallStep) error {
	l.steps <- steps
	return nil
}

// nobodysCall is for calls that are refused.
type nobodysCall struct{ signaling.DialogHandler }

// listen runs an endpoint until the test ends.
func listen(t *testing.T, h signaling.Handler) (*signaling.Endpoint, string) {
	address := loopback.Address(loopback.Ports(t, 1))
	endpoint, err := signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: address}},
		Logger: hclog.NewNullLogger(), Clock: clockwork.NewRealClock()}, h)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- endpoint.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return endpoint, address
}

func traced(steps []store.CallStep, detail string) bool {
	for _, s := range steps {
		if s.Step == "caller" && s.Detail == detail {
			return true
		}
	}
	return detail == ""
}
