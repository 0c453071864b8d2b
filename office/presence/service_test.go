package presence

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const acme store.CustomerID = "acme"

var ann = store.SIPUser{ID: "id of ann", Username: "ann", HA1MD5: "hash"}

// world is a cluster whose time and replication advance in steps.
type world struct {
	*testing.T
	clock  *clockwork.FakeClock
	nodes  []*node // the live ones, the oldest first
	cut    bool    // between the sites
	events []string
}

type node struct {
	*Service
	world    *world
	settings *usersettings.Forwarding
	writes   int // of registration records
}

// newWorld starts nodes, whose names begin with the letter of their site.
func newWorld(t *testing.T, names ...string) *world {
	w := &world{T: t, clock: clockwork.NewFakeClockAt(time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC))}
	for _, name := range names {
		state, err := officestate.Open(officestate.Config{Clock: w.clock, Logger: hclog.NewNullLogger()})
		w.must(err)
		t.Cleanup(func() { w.must(state.Close()) })
		core := call.NewNode(call.Config{Place: store.Place{Site: name[:1], Node: name}, Clock: w.clock, Logger: hclog.NewNullLogger()})
		n := &node{world: w, settings: usersettings.NewForwarding(state)}
		n.Service = New(Config{
			Node: core, Directory: w, Registrar: registrar.NewService(core, "", nil), State: state, Settings: n.settings, Cluster: n,
		})
		n.announcer.emit = func(_ context.Context, _ activity.Party, p Presence) {
			w.events = append(w.events, name+" "+string(p.Status))
		}
		n.registrations.table.Watch(func(officestate.Key) { n.writes++ })
		w.nodes = append(w.nodes, n)
	}
	w.pass(0)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (*world) User(context.Context, string) (store.SIPUser, store.CustomerID) { return ann, acme }

func (*world) Colleague(context.Context, store.CustomerID, string) (store.SIPUser, bool) {
	return ann, true
}

func (n *node) site() string { return n.config.Node.Place.Site }

func (n *node) reaches(other *node) bool { return !n.world.cut || n.site() == other.site() }

func (n *node) ReachableSites() (sites []string) {
	for _, other := range n.world.nodes {
		if n.reaches(other) {
			sites = append(sites, other.site())
		}
	}
	return slices.Compact(sites)
}

func (n *node) IsOldestOfSite() bool {
	return n == n.world.nodes[slices.IndexFunc(n.world.nodes, func(o *node) bool { return o.site() == n.site() })]
}

// pass advances the time, and lets the nodes replicate and work until that has no more effect.
func (w *world) pass(d time.Duration) {
	w.clock.Advance(d)
	ended, cancel := context.WithCancel(w.Context())
	cancel()
	for range 3 {
		for _, n := range w.nodes {
			for _, from := range w.nodes {
				if n.reaches(from) {
					n.config.State.Learn(from.config.State.Changes(ended, feed.Cursor{}, true).Items)
				}
				if bindings, _ := from.config.Registrar.Bindings.Since(0, 100); n.site() == from.site() {
					n.config.Registrar.Bindings.Learn(bindings, w.clock.Now())
				}
			}
			n.poll(w.Context())
			n.announcer.flush(w.Context())
		}
	}
}

// bind changes a binding without telling the service.
func (n *node) bind(phone string, lasts time.Duration) {
	r := &signaling.Register{Contacts: []signaling.Registered{{URI: phone, Lasts: lasts}}}
	n.world.must(n.config.Registrar.Bindings.Register(r, signaling.Flow{}, ann, n.config.Node.Place, n.world.clock.Now()))
}

func (n *node) register(phone string, lasts time.Duration) {
	n.bind(phone, lasts)
	n.registrations.record(acme, ann)
	n.world.pass(0)
}

// want checks the status at each node, and the events since the last check.
func (w *world) want(statuses string, events ...string) {
	w.Helper()
	var got []string
	for _, n := range w.nodes {
		got = append(got, string(n.Of(acme, ann).Status))
	}
	if strings.Join(slices.Compact(got), " ") != statuses || !slices.Equal(w.events, events) {
		w.Errorf("the statuses are %q and the events %q; want %q and %q", got, w.events, statuses, events)
	}
	w.events = nil
}

func TestPresenceFollowsRegistrations(t *testing.T) {
	w := newWorld(t, "a1", "b1", "b2")
	a1, b2 := w.nodes[0], w.nodes[2]
	w.want("offline")
	b2.register("desk", time.Minute)
	w.want("available", "b1 available")
	for range 20 {
		w.pass(50 * time.Second)
		b2.register("desk", time.Minute)
	}
	w.want("available")
	if a1.writes != 1 {
		t.Errorf("a registration and its refreshes cost %d writes", a1.writes)
	}
	w.pass(settleTime)
	w.pass(time.Minute)
	w.want("offline", "b1 offline")

	b2.register("desk", time.Hour)
	a1.register("mobile", time.Hour)
	b2.register("desk", 0)
	w.want("available", "b1 available")
	changed := ann
	changed.HA1MD5 = "other"
	if a1.Of(acme, changed).Status != Offline || a1.Of("other", ann).Status != Offline {
		t.Error("the registration counts with another password, or for another customer")
	}
	a1.register("mobile", 0)
	w.want("offline", "b1 offline")
}

func TestRecordOutlastsItsLeaseWhileThePhoneRefreshes(t *testing.T) {
	w := newWorld(t, "a1")
	for range 60 {
		w.nodes[0].bind("desk", time.Hour)
		w.pass(0)
		w.pass(30 * time.Minute)
	}
	w.want("available", "a1 available")
}

func TestLeaderRestoresARecordThatWasDeletedInARace(t *testing.T) {
	w := newWorld(t, "a1", "a2")
	w.nodes[0].register("desk", time.Hour)
	w.nodes[1].bind("mobile", time.Hour)
	w.nodes[0].register("desk", 0) // before it has learned of the mobile
	w.pass(settleTime)
	w.want("available", "a1 available", "a1 offline", "a1 available")
}

func TestNewLeaderEmitsOnlyTheMissingEvents(t *testing.T) {
	w := newWorld(t, "a1", "a2", "a3")
	w.nodes[0].register("desk", time.Minute)
	w.nodes = w.nodes[1:]
	w.pass(settleTime)
	w.want("available", "a1 available")
	w.must(w.nodes[1].settings.SetDoNotDisturb(acme, ann, true))
	w.nodes = w.nodes[1:]
	w.pass(settleTime)
	w.want("do-not-disturb", "a3 do-not-disturb")
	w.pass(time.Minute)
	w.want("offline", "a3 offline")
}

func TestPartitionCausesNoEvents(t *testing.T) {
	w := newWorld(t, "a1", "b1")
	b1 := w.nodes[1]
	b1.register("desk", time.Hour)
	w.cut = true
	w.pass(time.Minute)
	w.want("offline available", "b1 available")
	w.must(b1.settings.SetDoNotDisturb(acme, ann, true))
	w.pass(0)
	w.want("offline do-not-disturb", "b1 do-not-disturb")
	w.cut = false
	w.pass(time.Minute)
	w.want("do-not-disturb")
}

func TestOnlyAUsersOwnConversationCounts(t *testing.T) {
	w := newWorld(t, "a1")
	w.nodes[0].register("desk", time.Hour)
	board := w.nodes[0].config.Node.Activity
	incoming := activity.Dialog{Party: activity.Party{Customer: acme, Name: "ann"}, Call: "1", Called: true}
	board.Set(incoming)
	board.Set(activity.Dialog{Party: activity.Party{Customer: acme, Name: activity.Slot("1")}, Call: "2", Answered: true})
	w.pass(0)
	w.want("available", "a1 available")
	incoming.Answered = true
	board.Set(incoming)
	w.pass(0)
	w.want("on-the-phone", "a1 on-the-phone")
}

func TestPublicationsOfSeveralPhones(t *testing.T) {
	w := newWorld(t, "a1", "b1")
	w.nodes[0].register("desk", time.Hour)
	user := officestate.UserKey(acme, ann, "")
	publish := func(at int, etag string, status Status, lasts time.Duration) (next string) {
		t.Helper()
		res := w.nodes[at].Publications.apply(user, etag, Presence{Status: status}, lasts)
		w.pass(time.Second)
		if res.Status != 200 {
			t.Fatalf("publishing %q gives %+v", status, res)
		}
		return res.Headers[0].Value
	}
	desk := publish(0, "", Away, time.Hour)
	publish(0, "", Busy, time.Minute)
	publish(1, desk, Away, time.Hour) // a refresh with the body, at another site
	w.want("busy", "a1 available", "a1 away", "a1 busy")
	w.clock.Advance(time.Minute)
	w.want("away")
	for range 2 * maxPublications {
		publish(0, "", Available, time.Hour)
	}
	if n := len(w.nodes[1].Publications.table.List(acme, "")); n != maxPublications {
		t.Errorf("the user has %d publications", n)
	}
}

func TestStormOfOneCustomerLeavesPromptRecordsToOthers(t *testing.T) {
	budget, now := newPromptBudget(), time.Now()
	var allowed [3]int
	for i, customer := range []store.CustomerID{"first", "second", "third"} {
		for range 10 * promptBurst {
			if budget.allow(customer, now) {
				allowed[i]++
			}
		}
	}
	if want := [3]int{promptBurst / 2, promptBurst / 2, 0}; allowed != want {
		t.Errorf("three customers may write %v records, want %v", allowed, want)
	}
}

func TestAUserIsAvailableUntilItsLastDeviceIsRevoked(t *testing.T) {
	w := newWorld(t, "a1")
	n, user := w.nodes[0], ann
	devices := []store.Device{{Credential: store.DeviceCredential{Tag: "desk"}}, {Credential: store.DeviceCredential{Tag: "app"}}}
	user.Devices = store.DevicesOf(devices)
	for _, tag := range user.Devices.Tags() {
		login, r := user, &signaling.Register{Contacts: []signaling.Registered{{URI: string(tag), Lasts: time.Hour}}}
		login.ByDevice = tag
		w.must(n.config.Registrar.Bindings.Register(r, signaling.Flow{}, login, n.config.Node.Place, w.clock.Now()))
		n.registrations.record(acme, login)
	}
	w.pass(0)
	user.HA1MD5 = "new"
	for _, left := range [][]store.Device{devices[:1], devices[1:], nil} {
		user.Devices = store.DevicesOf(left)
		if status := n.Of(acme, user).Status; (status == Offline) != (left == nil) {
			t.Errorf("with the devices %v: %s", user.Devices.Tags(), status)
		}
	}
}
