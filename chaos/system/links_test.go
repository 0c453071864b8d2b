package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/wan"
)

func fault(t *testing.T, text string) scenario.Fault {
	t.Helper()
	f, err := scenario.ParseFault(text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// Link states derive from the active faults, so ending one leaves the others.
func TestFaultsOfLinksAddUp(t *testing.T) {
	for _, c := range []struct {
		faults []string
		want   string // of a → b; b → a; a → db
	}{
		{nil, "delay 20ms; delay 20ms; delay 20ms"},
		{[]string{"cut a b"}, "CUT; CUT; delay 20ms"},
		{[]string{"cut a to b"}, "CUT; delay 20ms; delay 20ms"},
		{[]string{"cut a"}, "CUT; CUT; CUT"},
		{[]string{"cut db, only database", "cut a b, only rtp"}, "CUT rtp; CUT rtp; CUT database"},
		{[]string{"flap a b, every 4s"}, "delay 20ms, up 2s, down 2s; delay 20ms, up 2s, down 2s; delay 20ms"},
		{[]string{"impair a b, loss 5%", "impair a to b, delay 100ms"}, "delay 100ms, loss 5%; delay 20ms, loss 5%; delay 20ms"},
		{[]string{"impair a b, loss 5%, only rtp", "impair a b, jitter 3ms"}, "delay 20ms, jitter 3ms, rtp delay 20ms, jitter 3ms, loss 5%; delay 20ms, jitter 3ms, rtp delay 20ms, jitter 3ms, loss 5%; delay 20ms"},
	} {
		var active []scenario.Fault
		for _, text := range c.faults {
			active = append(active, fault(t, text))
		}
		var got []string
		for _, s := range states([]string{"a", "b", "db"}, wan.Impairment{Delay: 20 * time.Millisecond}, active) {
			if l := s.Link; l.From != "db" && (l.From == "a" || l.To == "a") {
				got = append(got, inWords(s))
			}
		}
		if text := strings.Join([]string{got[0], got[2], got[1]}, "; "); text != c.want {
			t.Errorf("%v: %s\nwant %s", c.faults, text, c.want)
		}
	}
}

func inWords(s wan.State) string {
	if s.Cut {
		return "CUT"
	}
	if len(s.CutOnly) > 0 {
		return "CUT " + strings.Join(s.CutOnly, ",")
	}
	text := s.Impairment.String()
	for class, i := range s.Classes {
		text += ", " + class + " " + i.String()
	}
	return text
}

// fake is a system that records its calls.
type fake struct {
	System
	api *httptest.Server
	sync.Mutex
	did  []string
	fail string // a node whose commands fail
}

func (f *fake) note(words ...string) error {
	f.Lock()
	defer f.Unlock()
	f.did = append(f.did, strings.Join(words, " "))
	return nil
}

func (f *fake) recorded() string {
	f.Lock()
	defer f.Unlock()
	text := strings.Join(f.did, "; ")
	f.did = nil
	return text
}

func (f *fake) Sites() []Site {
	return []Site{{"a", []Node{{Name: "a-1"}, {Name: "a-2"}}}, {"b", []Node{{Name: "b-1"}}}}
}

func (f *fake) Kill(_ context.Context, node string) error { return f.note("kill", node) }
func (f *fake) Stop(_ context.Context, node string) error { return f.note("stop", node) }
func (f *fake) Start(_ context.Context, node string, newDisk bool) error {
	if newDisk {
		return f.note("start", node, "anew")
	}
	return f.note("start", node)
}

func (f *fake) Freeze(_ context.Context, node string, on bool) error {
	if on {
		return f.note("freeze", node)
	}
	return f.note("thaw", node)
}

func (f *fake) Get(context.Context, string, string) ([]byte, error) {
	return []byte("conclave_calls 0\n"), nil
}

func (f *fake) API(node string) admin.Client {
	if node == f.fail {
		return admin.Unavailable(errors.New("it is not there"))
	}
	return admin.New("http://"+node, "", func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, f.api.Listener.Addr().String())
	})
}

func newFake(t *testing.T) (*fake, *Breaker) {
	f := &fake{}
	f.api = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_ = f.note(r.Host+":", r.Method, r.URL.Path, string(body))
	}))
	t.Cleanup(f.api.Close)
	return f, NewBreaker(f, wan.Impairment{}, hclog.NewNullLogger())
}

// A node downed by two faults starts after both end, and one that was frozen meanwhile is frozen again.
func TestFaultsOfNodesOverlap(t *testing.T) {
	f, b := newFake(t)
	ctx := t.Context()
	begin := func(text string) Mend {
		t.Helper()
		mend, err := b.Break(ctx, fault(t, text))
		if err != nil {
			t.Fatal(err)
		}
		return func(ctx context.Context) error {
			if err := mend(ctx); err != nil {
				t.Error(err)
			}
			return nil
		}
	}
	want := func(text string) {
		t.Helper()
		if got := f.recorded(); got != text {
			t.Errorf("done: %s\nwant: %s", got, text)
		}
	}
	killed := begin("kill a-1, new disk")
	stopped := begin("stop a-1")
	want("kill a-1")
	frozen := begin("freeze a-1")
	want("")
	killed(ctx)
	want("")
	if !b.Out("a-1") || b.Out("a-2") {
		t.Error("who is out is not known")
	}
	stopped(ctx)
	want("start a-1 anew; freeze a-1")
	frozen(ctx)
	want("thaw a-1")
	drain := func(by, node string, on bool) string {
		return fmt.Sprintf(`%s: PUT /api/v1/nodes/%s/draining {"draining":%v}`, by, node, on)
	}
	f.fail = "a-1"
	drained := begin("drain a-1")
	want(drain("a-2", "a-1", true))
	drained(ctx)
	want(drain("a-2", "a-1", false))
	f.fail = ""
	begin("upgrade a")
	want(drain("a-1", "a-1", true) + "; stop a-1; start a-1; " + drain("a-1", "a-1", false) + "; " +
		drain("a-2", "a-2", true) + "; stop a-2; start a-2; " + drain("a-2", "a-2", false))
	if b.Out("a-1") || b.Out("a-2") {
		t.Error("somebody is out after the end")
	}
}
