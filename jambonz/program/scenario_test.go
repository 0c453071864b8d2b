package program

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/jambonz/audiostream"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// scenario is one call from its start to its end. It runs in a synctest bubble: the clock is virtual, and advances only when
// every goroutine waits, so times are exact and a leaked goroutine fails the test.
type scenario struct {
	app     store.Program     // the default has the URL http://app.test/ and a status hook
	verbs   string            // the call starts with these; without them the application is asked
	hooks   map[string]string // see fakeApp
	refuses map[string]error  // see fakeLine
	setup   func(t *testing.T, n *testNode)
	during  func(t *testing.T, n *testNode, call *fakeLine)

	// want is the transcript of the call's actions and hooks, and notified that of status hooks, if it matters. * matches any text.
	want, notified string
	// concurrent allows any order among the entries of one instant.
	concurrent bool
}

func run(t *testing.T, scenarios map[string]scenario) {
	for name, sc := range scenarios {
		t.Run(name, func(t *testing.T) { synctest.Test(t, sc.run) })
	}
}

func (sc scenario) run(t *testing.T) {
	n := newTestNode(t, sc.hooks)
	n.program = sc.app
	if sc.app.URL == "" && sc.app.Script == "" {
		n.program.URL, n.program.StatusURL = "http://app.test/", "/status"
	}
	if sc.setup != nil {
		sc.setup(t, n)
	}
	call := n.newLine("call", sc.refuses)
	call.session.Start(n.program, State{Verbs: parse(t, sc.verbs)}, false)
	if sc.during != nil {
		sc.during(t, n, call)
	}
	n.finish(t)
	n.actions.check(t, sc.want, sc.concurrent)
	if sc.notified != "" {
		n.notifications.check(t, sc.notified, false)
	}
}

func parse(t *testing.T, verbs string) []verb.Verb {
	t.Helper()
	list, err := verb.Parse([]byte(verbs))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// testNode has the calls of a scenario. It is their control.Here.
type testNode struct {
	control.Here
	config                 *Config
	program                store.Program
	invite                 callinfo.Invite
	app                    *fakeApp
	sounds                 soundServer
	actions, notifications transcript
	sessions               sync.WaitGroup

	mu      sync.Mutex
	lines   map[store.CallID]*fakeLine
	bridges map[store.RoomID]*Seat // the first of the two
}

func newTestNode(t *testing.T, hooks map[string]string) *testNode {
	n := &testNode{lines: map[store.CallID]*fakeLine{}, bridges: map[store.RoomID]*Seat{}}
	n.actions.start, n.notifications.start = time.Now(), time.Now()
	n.app = &fakeApp{node: n, hooks: map[string]string{}, sockets: make(chan *appSocket, 10)}
	maps.Copy(n.app.hooks, hooks)

	http.DefaultClient.Transport = n.app // package sounds calls speech servers with this client
	t.Cleanup(func() { http.DefaultClient.Transport = nil })
	speech, err := sounds.NewSpeech("https://speech.test/", "")
	if err != nil {
		t.Fatal(err)
	}
	clock, logger, client := clockwork.NewRealClock(), hclog.NewNullLogger(), &http.Client{Transport: n.app}
	workers := isolate.NewWorkers(logger)
	var unlimited quota.ProcessorShare
	n.config = &Config{
		Check: func(url string) error {
			if strings.Contains(url, "blocked.test") {
				return errors.New("blocked by the operator")
			}
			return nil
		},
		Client: client, Dial: n.app.dial, Clock: clock, Logger: logger,
		Sounds: sounds.New(sounds.Config{Client: client, Speech: speech, Workers: workers, Clock: clock, Logger: logger}),
		Audio:  audiostream.NewIntake(workers, unlimited),
		Board:  control.NewBoard(n, nil, clock),
	}
	t.Cleanup(func() { n.finish(t) })
	return n
}

func (n *testNode) newLine(id store.CallID, refuses map[string]error) *fakeLine {
	l := &fakeLine{node: n, refuses: refuses, rings: map[string]Ring{}, notify: make(chan int, 8)}
	l.call = callinfo.Call{
		ID: id, Known: id, Customer: "customer", Account: "account", Application: "application", Direction: "in",
		From: "100", To: "200", Name: "Ann", SIPCallID: "sip-call-id", Status: callinfo.Ringing, Node: store.Place{Site: "west"},
		Payload: intern.Of(callinfo.Payload{Dialect: n.program.Dialect, To: "+200"}),
	}
	if id != "call" {
		l.name = string(id) + ": "
	}
	l.session = New(n.config, l)
	n.sessions.Add(1)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lines[id] = l
	return l
}

// start starts a further call.
func (n *testNode) start(t *testing.T, id store.CallID, verbs string) *fakeLine {
	l := n.newLine(id, nil)
	l.session.Start(n.program, State{Verbs: parse(t, verbs)}, false)
	return l
}

// failover continues a call with a new session, from the state that the old one saved last.
func (n *testNode) failover(t *testing.T, old *fakeLine) *fakeLine {
	return n.failoverWith(old, old.savedState(t))
}

func (n *testNode) failoverWith(old *fakeLine, state State) *fakeLine {
	_ = old.do("", "failover", func() { old.ended = true })
	old.stopSession(true)
	synctest.Wait()
	l := n.newLine(old.call.ID, old.refuses)
	l.call, l.seat, l.entry = old.call, old.seat, old.entry
	l.session.Start(n.program, state, true)
	return l
}

func (l *fakeLine) savedState(t *testing.T) (state State) {
	l.saving.Lock()
	defer l.saving.Unlock()
	if err := json.Unmarshal(l.saved, &state); err != nil {
		t.Fatal(err)
	}
	return state
}

// at waits until a time, in seconds since the start, and until the sessions have done all that is due.
func (n *testNode) at(seconds float64) {
	time.Sleep(time.Until(n.actions.start.Add(time.Duration(seconds * float64(time.Second)))))
	synctest.Wait()
}

// finish waits for the end of all calls.
func (n *testNode) finish(t *testing.T) {
	defer time.AfterFunc(5*time.Minute, func() {
		t.Error("a call has not ended")
		for _, l := range n.all() {
			l.hangUp()
		}
	}).Stop()
	n.sessions.Wait()
	synctest.Wait()
}

func (n *testNode) all() []*fakeLine {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Values(n.lines))
}

func (n *testNode) bridge(room store.RoomID, seat *Seat) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if first := n.bridges[room]; first != nil {
		close(first.Connected)
		close(seat.Connected)
	}
	n.bridges[room] = seat
}

func (n *testNode) Live(_ context.Context, f callinfo.Filter) (calls []callinfo.Call, _ error) {
	for _, l := range n.all() {
		if c := l.Call(); c.Room == f.Room {
			calls = append(calls, c)
		}
	}
	return calls, nil
}

func (n *testNode) Places(_ context.Context, _ store.AccountID, queue string) (places []queueing.Place, _ error) {
	for _, l := range n.all() {
		_ = l.do("", "", func() {
			if l.place != nil && l.place.Queue == queue {
				places = append(places, *l.place)
			}
		})
	}
	return places, nil
}

func (n *testNode) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	if k.Verb == control.Attend {
		n.actions.add(fmt.Sprint("stream the conference to ", k.Verbs[0].Does.(*verb.Listen).URL))
		return control.Outcome{}, nil
	}
	n.mu.Lock()
	l := n.lines[k.Call]
	n.mu.Unlock()
	if l == nil {
		return control.Outcome{}, callinfo.ErrNoCall
	}
	return l.session.Do(ctx, k)
}

// transcript is a list of entries such as "1.5s play hello".
type transcript struct {
	start   time.Time
	mu      sync.Mutex
	entries []string
}

func (tr *transcript) add(entry string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.entries = append(tr.entries, fmt.Sprintf("%gs %s", math.Round(100*time.Since(tr.start).Seconds())/100, entry))
}

func (tr *transcript) check(t *testing.T, text string, anyOrder bool) {
	t.Helper()
	tr.mu.Lock()
	defer tr.mu.Unlock()
	var want []string
	for line := range strings.Lines(strings.TrimSpace(text)) {
		want = append(want, strings.TrimSpace(line))
	}
	got := slices.Clone(tr.entries)
	if anyOrder {
		slices.Sort(got)
		slices.Sort(want)
	}
	if !slices.EqualFunc(got, want, matches) {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func matches(text, pattern string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$").MatchString(text)
}
