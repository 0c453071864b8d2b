package call

import (
	"crypto/rand"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/store"
)

func newTestCall(row store.Call) *Call {
	return NewNode(Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}).NewCall(row)
}

// Durations must not change when somebody sets the system clock.
func TestTimesOfACallAreMonotonic(t *testing.T) {
	if now := newTestCall(store.Call{}).Now().String(); !strings.Contains(now, " m=+") {
		t.Errorf("%s has no monotonic reading", now)
	}
}

// A carrier's SDP is believed for a while, and a password says nothing about an SDP. That survives a failover.
func TestHowFarAnSDPIsBelieved(t *testing.T) {
	for _, test := range []struct {
		trusted, early bool
		want           time.Duration
	}{{false, false, 0}, {false, true, 0}, {true, false, leg.UnheardTime}, {true, true, leg.UnheardTime + earlyMediaTime}} {
		c := newTestCall(store.Call{Source: "127.0.0.1:5062"})
		c.Party.Trusted, c.Target.EarlyMedia = test.trusted, test.early
		p := c.Peer()
		if p.ConsentTimeout != test.want || p.Host != netip.MustParseAddr("127.0.0.1") {
			t.Errorf("%+v: %+v", test, p)
		}
		if cp := roundTrip(t, c, Snapshot{State: leg.State{Peer: &p.Peer}}); cp.Peer.ConsentTimeout != test.want {
			t.Errorf("another node knows %+v", cp.Peer)
		}
	}
}

func roundTrip(t *testing.T, c *Call, s Snapshot) *Checkpoint {
	t.Helper()
	data, err := c.checkpoint(s)
	if err != nil || len(data) > maxCheckpoint {
		t.Fatalf("%d bytes, %v", len(data), err)
	}
	cp, err := ReadCheckpoint(data)
	if err != nil {
		t.Fatal(err)
	}
	return cp
}

// A checkpoint is dated by the uptime of its node, whose time of day may be anything.
func TestWhenACheckpointWasSaved(t *testing.T) {
	began := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC) // of the other node, by this one's clock
	other := store.Place{Site: "here", Node: "other"}
	r := Replication{Began: func(node store.Place, run int64) (time.Time, bool) { return began, node == other && run == 7 }}
	for name, test := range map[string]struct {
		saved Snapshot
		want  time.Time
	}{
		"known":            {Snapshot{Run: 7, Uptime: time.Hour}, began.Add(time.Hour)},
		"an unknown run":   {Snapshot{Run: 8, Uptime: time.Hour}, time.Time{}},
		"an older release": {Snapshot{}, time.Time{}},
	} {
		test.saved.Call.Node = other
		if got := r.savedAt(&roundTrip(t, newTestCall(store.Call{}), test.saved).Snapshot); !got.Equal(test.want) {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

type note struct{ Note string }

type notePart struct {
	NopPart
	text string
}

func (p notePart) Save() any        { return note{p.text} }
func (p notePart) SaveCompact() any { return note{"compact"} }

// A checkpoint that is too large is compressed, and loses state only if that is not enough.
func TestLargeCheckpoints(t *testing.T) {
	var random strings.Builder
	for random.Len() < 3*maxCheckpoint {
		random.WriteString(rand.Text())
	}
	repetitive := strings.Repeat("verb ", maxCheckpoint)
	for text, want := range map[string]string{"small": "small", repetitive: repetitive, random.String(): "compact"} {
		c := newTestCall(store.Call{})
		c.Attach(notePart{text: text})
		var got note
		if cp := roundTrip(t, c, Snapshot{Hops: 7}); cp.Decode(&got) != nil || got.Note != want || cp.Hops != 7 {
			t.Errorf("%.20q came back as %.20q, with %d hops", text, got.Note, cp.Hops)
		}
	}
}

// recorder notes its name for each event.
type recorder struct {
	NopPart
	name   string
	seen   *[]string
	handle func() bool
}

func (r recorder) Start() {}

func (r recorder) Handle(Event) bool {
	*r.seen = append(*r.seen, r.name)
	return r.handle != nil && r.handle()
}

func TestOrderOfEvents(t *testing.T) {
	var seen []string
	c := newTestCall(store.Call{})
	c.Switch(recorder{name: "app", seen: &seen})
	c.Attach(recorder{name: "old", seen: &seen})
	c.Attach(recorder{name: "new", seen: &seen})
	want := func(names string) {
		t.Helper()
		if got := strings.Join(seen, " "); got != names {
			t.Errorf("the event went to %q, want %q", got, names)
		}
		seen = nil
	}
	c.Emit(Held{})
	want("new old app")
	legEvents{c}.tickParts(c.Now())
	want("app old new")

	c.Attach(recorder{name: "consumer", seen: &seen, handle: func() bool { return true }})
	c.Emit(Held{})
	want("consumer")

	c.Attach(recorder{name: "broken", seen: &seen, handle: func() bool { panic("planted") }})
	c.broadcast(Closing{})
	want("broken consumer new old app")
}

func TestAdjacentOutagesCountAsOne(t *testing.T) {
	for between, want := range map[time.Duration]time.Duration{0: 16 * time.Second, minService: 17 * time.Second, 2 * minService: 0} {
		c := newTestCall(store.Call{})
		now := c.Now()
		c.Charge.Interrupted(now.Add(-8*time.Second), now)
		c.Charge.Interrupted(now.Add(between), now.Add(between+8*time.Second))
		if got := c.Charge.interruptions.gaps.Total(); got != want {
			t.Errorf("%v apart: %v are free, want %v", between, got, want)
		}
	}
}
