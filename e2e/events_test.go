package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// event is an event that a reader has received.
type event struct {
	events.Message
	About struct{ CallID, From string }
	Late  time.Duration // delivery delay
}

func (e event) String() string { return fmt.Sprint(e.Sequence, " ", e.Type, " ", e.About.From) }

func sameEvent(a, b event) bool { return a.ID == b.ID && a.Sequence == b.Sequence }

// reader reads events as a customer's application should: when disconnected, it resumes at the next node with its cursor.
type reader struct {
	*testing.T
	ctx context.Context

	mu   sync.Mutex
	got  []event
	cuts int
	// failures counts the notices of failed nodes. Any other loss fails the test.
	failures int
}

func follow(t *testing.T, ctx context.Context, types string, nodes ...*node.Node) *reader {
	t.Helper()
	return followWith(t, ctx, url.Values{"type": {types}}, func() bool { return false }, nodes...)
}

// followWith returns when the reader is ready. cut decides after each event whether to disconnect.
func followWith(t *testing.T, ctx context.Context, query url.Values, cut func() bool, nodes ...*node.Node) *reader {
	t.Helper()
	var apis []*client.Client
	for _, n := range nodes {
		apis = append(apis, apiOf(t, n))
	}
	ctx, stop := context.WithCancel(ctx)
	r, ready, done := &reader{T: t, ctx: ctx}, make(chan error, 1), make(chan struct{})
	t.Cleanup(func() { stop(); <-done })
	go func() {
		defer close(done)
		for turn := 0; ctx.Err() == nil; turn++ {
			for text, err := range apis[turn%len(apis)].Events(ctx, query) {
				e := event{}
				if err == nil {
					err = json.Unmarshal(text, &e.Message)
				}
				if !query.Has("cursor") {
					ready <- err
				}
				if err != nil && !query.Has("cursor") {
					return
				} else if err != nil {
					break
				}
				query.Set("cursor", e.Cursor)
				if r.note(e) && cut() {
					break
				}
			}
			r.mu.Lock()
			r.cuts++
			r.mu.Unlock()
		}
	}()
	must(t, <-ready)
	return r
}

func (r *reader) note(e event) (isEvent bool) {
	if lost := (events.Lost{}); e.Type == events.TypeLost && json.Unmarshal(e.Data, &lost) == nil && lost.Cause == "node-failure" {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.failures++
		return false
	} else if e.Type == events.TypeLost {
		r.Errorf("a reader has lost events: %s", e.Data)
	}
	if e.ID == "" {
		return false
	}
	json.Unmarshal(e.Data, &e.About)
	e.Late = time.Since(e.Timestamp)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.got = append(r.got, e)
	return true
}

// until waits for n events of a type, and returns all events up to the last of them.
func (r *reader) until(kind string, n int) []event {
	r.Helper()
	return await(r.T, r.ctx, fmt.Sprint(n, " events ", kind), func() ([]event, bool) {
		r.mu.Lock()
		defer r.mu.Unlock()
		left := n
		for i, e := range r.got {
			if string(e.Type) == kind {
				left--
				if left == 0 {
					return r.got[: i+1 : i+1], true
				}
			}
		}
		return r.got[max(0, len(r.got)-40):], false
	})
}

// inOrder checks the types of a caller's events.
func inOrder(t *testing.T, all []event, from string, want ...string) {
	t.Helper()
	var got []string
	for _, e := range all {
		if e.About.From == from {
			got = append(got, string(e.Type))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the events of %s are %v, want %v", from, got, want)
	}
}

// All events of a call to a room reach a reader and a webhook, and none reaches another customer.
func TestEventsOfACall(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222")
	posted := make(chan string, 10)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { body, _ := io.ReadAll(r.Body); posted <- string(body) }))
	defer receiver.Close()
	command(t, ctx, n, "webhooks", "add", receiver.URL, "--customer", "Acme", "--event", "call.ended")
	command(t, ctx, n, "customers", "add", "Other")
	command(t, ctx, n, "accounts", "add", "other-1", "--customer", "Other", "--tariff", "Standard")
	var other v1.Customer
	must(t, n.Read(ctx, &other, "customers", "show", "Other"))
	all, stranger := follow(t, ctx, "call,conference,participant,speaker,recording,balance", n), followWith(t, ctx, url.Values{"customer": {other.ID}}, func() bool { return false }, n)

	ann := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, ann, "1111111")
	all.until("speaker.started", 1)
	call := live(t, ctx, n, "it is in", func(calls []v1.LiveCall) bool { return len(calls) == 1 && calls[0].ConferenceID != "" })[0]
	mustPost(t, ctx, n, "/calls/"+call.ID+"/mute", "", `{"on":true}`)
	all.until("participant.changed", 1)
	command(t, ctx, n, "recordings", "start", call.ConferenceID)
	all.until("recording.started", 1)
	must(t, ann.Hangup(ctx))
	for _, kind := range []string{"conference.started", "participant.joined", "participant.left", "recording.stopped", "conference.ended", "balance.changed"} {
		all.until(kind, 1)
	}
	inOrder(t, all.until("call.ended", 1), ann.Name(), "call.started", "call.answered", "call.joined", "call.ended")
	select {
	case body := <-posted:
		if !strings.Contains(body, `"call.ended"`) || !strings.Contains(body, call.ID) {
			t.Errorf("the webhook was told %s", body)
		}
	case <-ctx.Done():
		t.Fatal("the webhook was told nothing")
	}
	command(t, ctx, n, "accounts", "top-up", "other-1", "5")
	if got := stranger.until("balance.changed", 1); len(got) != 1 {
		t.Errorf("another customer was told %v", got)
	}
}

// A reader that shows who speaks needs no other events than the speakers'.
func TestEventsOfASpeakerWhoHangsUp(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222")
	all := follow(t, ctx, "participant,speaker", n)

	ann := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, ann, "1111111")
	all.until("speaker.started", 1)
	must(t, ann.Hangup(ctx))
	if got := all.until("participant.left", 1); got[len(got)-2].Type != "speaker.stopped" {
		t.Errorf("the events are %v, want speaker.stopped before participant.left", got)
	}
}

// crowd returns a lightweight phone for many calls.
func crowd(t *testing.T) *caller.Phone {
	t.Helper()
	p, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1"), Tones: []int{}})
	must(t, err)
	t.Cleanup(func() { p.Close() })
	return p
}

// Calls come and go at three nodes, for half a minute or as CONCLAVE_LONG_TESTS says. A reader who is cut off at random places has
// each event once, and in order.
func TestReaderThatIsCutOff(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	length, err := time.ParseDuration(os.Getenv("CONCLAVE_LONG_TESTS"))
	if err != nil {
		length = 30 * time.Second
	}
	ctx := within(t, length+3*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	nodes := []*node.Node{c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]}
	command(t, ctx, nodes[0], "accounts", "top-up", "acme-1", "10000")
	dice, phones := rand.New(rand.NewPCG(1, 2)), crowd(t)
	whole, broken := follow(t, ctx, "", nodes[0]), followWith(t, ctx, url.Values{}, func() bool { return dice.IntN(10) == 0 }, nodes...)
	var calls sync.WaitGroup
	made := 0
	for tick, end := time.Tick(time.Second), time.Now().Add(length); time.Now().Before(end); made++ {
		<-tick
		d := caller.Dial{To: netip.MustParseAddrPort(nodes[made%3].SIP()), Number: operatorNumber, From: fmt.Sprint("49", 1000000+made), Keys: operatorCode + "#"}
		calls.Go(func() {
			call, err := phones.Call(ctx, d)
			if err == nil {
				<-time.After(4 * time.Second)
				err = call.HangUp(ctx)
			}
			if err != nil {
				t.Errorf("the call from %s: %v", d.From, err)
			}
		})
	}
	calls.Wait()
	all, got := whole.until("call.ended", made), broken.until("call.ended", made)
	if !slices.EqualFunc(got, all, sameEvent) {
		t.Errorf("the reader who was cut off has %d events, and the other one %d", len(got), len(all))
	}
	stage := map[string]int{}
	for i, e := range all {
		if i > 0 && e.Sequence != all[i-1].Sequence+1 {
			t.Fatalf("%v follows %v", e, all[i-1])
		}
		if next := 1 + slices.Index([]string{"call.started", "call.answered", "call.joined", "call.ended"}, string(e.Type)); next > 0 {
			if next <= stage[e.About.CallID] || next > 1 && stage[e.About.CallID] == 0 {
				t.Errorf("%v is out of order", e)
			}
			stage[e.About.CallID] = next
		}
	}
	broken.mu.Lock()
	defer broken.mu.Unlock()
	t.Logf("%d calls, %d events, %d cuts; %s", made, len(all), broken.cuts, lateness(all))
}

func lateness(all []event) string {
	var late []time.Duration
	for _, e := range all {
		late = append(late, e.Late.Round(100*time.Microsecond))
	}
	slices.Sort(late)
	return fmt.Sprintf("half of the events were read within %v, 99 %% within %v, all within %v", late[len(late)/2], late[len(late)*99/100], late[len(late)-1])
}

func TestAThousandReaders(t *testing.T) {
	testenv.Long(t)
	const changes = 100
	ctx := within(t, 3*time.Minute)
	n := startRun(t, ctx)
	var readers []*reader
	for range 1000 {
		readers = append(readers, follow(t, ctx, "balance", n))
	}
	for range changes {
		command(t, ctx, n, "accounts", "top-up", "conf1234", "1")
	}
	var all []event
	for _, r := range readers {
		got := r.until("balance.changed", changes)
		if all = append(all, got...); !slices.EqualFunc(got, all[:changes], sameEvent) {
			t.Fatalf("a reader has %v", got)
		}
	}
	t.Log(lateness(all))
}

// A node that stops in order has published all its events. After one is killed, and after the whole site is, readers are notified.
func TestReadersAreNotifiedOfFailedNodes(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, a3 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]
	r, changes := follow(t, ctx, "balance", c.nodes["b1"]), 0
	// toldOf waits for the notices, and then for a later event of the site, which a further notice would precede.
	toldOf := func(at *node.Node, least, most int) {
		t.Helper()
		failures := func() int { r.mu.Lock(); defer r.mu.Unlock(); return r.failures }
		await(t, ctx, "the notice", func() (int, bool) { return failures(), failures() >= least })
		command(t, ctx, at, "accounts", "top-up", "acme-1", "1")
		changes++
		r.until("balance.changed", changes)
		if failures() > most {
			t.Fatalf("%d notices, want at most %d", failures(), most)
		}
	}
	must(t, a3.Stop(ctx))
	must(t, a3.Restart(ctx))
	toldOf(a3, 0, 0)
	a2.Kill9()
	toldOf(a1, 1, 1)
	a1.Kill9()
	a3.Kill9()
	for _, n := range []*node.Node{a1, a2, a3} {
		must(t, n.StartAgain())
	}
	must(t, a1.WaitReady(ctx))
	toldOf(a1, 2, 3)
}
