package sites

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

// site is a site's registry without Raft, and its nodes' view of the cluster.
type site struct {
	name      string
	state     *registry.State
	index     uint64
	nodes     []Node
	down      error // the registry is unavailable
	epochs    map[store.RoomID]uint64
	others    map[string]*site
	cut       map[string]bool // sites that do not answer
	verdict   map[string]bool // sites that count as unreachable
	returning map[string]bool // of these, those that have new callers again
	mu        sync.Mutex      // a locator queries several nodes at once
	registry  sync.Mutex
	asked     int
	mixing    []store.Place // nodes that have callers of every room
	clock     *clockwork.FakeClock
}

func newSite(name string, clock *clockwork.FakeClock, nodes ...string) *site {
	s := &site{name: name, state: registry.New(), epochs: map[store.RoomID]uint64{}, others: map[string]*site{}, cut: map[string]bool{}, verdict: map[string]bool{}, returning: map[string]bool{}, clock: clock}
	for _, n := range nodes {
		s.nodes = append(s.nodes, Node{Place: store.Place{Site: name, Node: n}, Incarnation: 1, Alive: true, Hosts: true})
		s.apply(registry.NodeUp{Instance: registry.Instance{Node: n, Incarnation: 1}})
	}
	return s
}

func (s *site) apply(op registry.Op) registry.Result {
	s.registry.Lock()
	defer s.registry.Unlock()
	s.index++
	return s.state.Apply(s.index, registry.Command{Request: registry.RequestID{From: registry.Instance{Node: "test", Incarnation: 1}, Seq: s.index}, Op: op})
}

func (s *site) Assign(_ context.Context, a registry.Assign) (registry.Assignment, error) {
	if s.down != nil {
		return registry.Assignment{}, s.down
	}
	r := s.apply(a)
	return r.Assignment, r.Err()
}

func (s *site) Release(_ context.Context, room string, epoch uint64) error {
	s.apply(registry.Release{Room: room, Epoch: epoch})
	return s.down
}

func (s *site) View(look func(*registry.State)) error {
	s.registry.Lock()
	defer s.registry.Unlock()
	look(s.state)
	return nil
}

func (s *site) RoomEpoch(_ context.Context, room store.RoomID) (uint64, error) {
	return s.epochs[room], nil
}

func (s *site) WhereIs(ctx context.Context, node store.Place, room store.Room, over uint64, mixers ...store.Place) (Assignment, error) {
	s.mu.Lock()
	s.asked++
	cut := s.cut[node.Site]
	s.mu.Unlock() // the other site may query this one
	if cut {
		return Assignment{}, errors.New("cut")
	}
	return s.others[node.Site].cluster(node.Node).WhereIs(ctx, room, over, mixers...)
}

// queryCount returns the number of queries to nodes of other sites, including those in flight at the first response. It needs a synctest
// bubble.
func (s *site) queryCount() int {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.asked
}

func (s *site) Ping(_ context.Context, node store.Place) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cut[node.Site] {
		return errors.New("cut")
	}
	return nil
}

func (s *site) setCut(site string, cut bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cut[site] = cut
}

// mix sets the nodes that have callers of every room.
func (s *site) mix(nodes ...store.Place) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mixing = nodes
}

func (s *site) mixers() []store.Place {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mixing
}

func (s *site) known() []Node {
	all := s.nodes
	for _, o := range s.others {
		all = append(all, o.nodes...)
	}
	return all
}

// cluster returns the locator of one of the site's nodes.
func (s *site) cluster(node string) *Cluster {
	return NewCluster(Config{Self: store.Place{Site: s.name, Node: node}, Incarnation: 1000, Registry: s, Peers: s, Epochs: s,
		Established: func(string) bool { return true },
		Nodes:       s.known, Reachable: func(site string) bool { return !s.verdict[site] }, Welcomes: func(site string) bool { return !s.verdict[site] || s.returning[site] },
		Mixers: func(store.RoomID) []store.Place { return s.mixers() }, Learn: s.learn, Clock: s.clock, Logger: hclog.NewNullLogger()})
}

// two returns two sites that know each other.
func two() (a, b *site) {
	clock := clockwork.NewFakeClock()
	a, b = newSite("a", clock, "a1", "a2", "a3"), newSite("b", clock, "b1", "b2")
	a.others["b"], b.others["a"] = b, a
	return a, b
}

// drain drains or undrains the site, without notifying other sites.
func (s *site) drain(on bool, standby string, floor uint64) {
	s.apply(registry.AdminCommand{Kind: registry.DrainSite, Name: s.name, Own: true, On: on, Standby: standby, Floor: floor})
}

// learn copies the other sites' drain state.
func (s *site) learn(context.Context) {
	for _, o := range s.others {
		var orders []registry.AdminCommand
		_ = o.View(func(state *registry.State) { orders = state.AdminCommands() })
		for _, order := range orders {
			order.Own = order.Name == s.name
			s.apply(order)
		}
	}
}

func room(id, home string) store.Room { return store.Room{ID: store.RoomID(id), HomeSite: home} }

func locate(t *testing.T, c *Cluster, r store.Room, over Assignment) Assignment {
	t.Helper()
	got, err := c.Locate(t.Context(), r, over)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// All nodes of all sites name one focus, of the room's home site.
func TestOneFocusForAll(t *testing.T) {
	a, b := two()
	r := room("r", "a")
	want := locate(t, a.cluster("a1"), r, Assignment{})
	if want.Kind != store.KindMain || want.Focus.Site != "a" || want.Epoch == 0 {
		t.Fatalf("%+v", want)
	}
	for _, c := range []*Cluster{a.cluster("a2"), a.cluster("a3"), b.cluster("b1"), b.cluster("b2")} {
		if got := locate(t, c, r, Assignment{}); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
	if got, ok := a.cluster("a2").Current("r"); !ok || got != want {
		t.Errorf("current: %+v %v", got, ok)
	}
}

func TestBridgeIsAnchoredAtItsCaller(t *testing.T) {
	for _, node := range []string{"a1", "a2", "a3"} {
		a, b := two()
		r := room("r", "a")
		got, err := a.cluster(node).Anchor(t.Context(), r, Assignment{})
		if err != nil || got.Focus.Node != node || locate(t, b.cluster("b1"), r, Assignment{}) != got {
			t.Errorf("the bridge of a caller at %s: %+v, %v", node, got, err)
		}
	}
}

// While the home site is partitioned, the site has one local conference. Afterwards new callers go to the home site.
func TestLocalConference(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, b := two()
		r := room("r", "a")
		home := locate(t, b.cluster("b1"), r, Assignment{})
		b.setCut("a", true)
		b1, b2 := b.cluster("b1"), b.cluster("b2")
		local := locate(t, b1, r, Assignment{})
		if local.Kind != store.KindLocal || local.Focus.Site != "b" {
			t.Fatalf("%+v", local)
		}
		if again := locate(t, b2, r, Assignment{}); again != local {
			t.Errorf("another local conference: %+v and %+v", again, local)
		}
		// Two nodes were queried; then the result is cached.
		asked := b.queryCount()
		locate(t, b1, r, Assignment{})
		if b.queryCount() != asked {
			t.Error("the silent site was asked again at once")
		}
		b.setCut("a", false)
		b.clock.Advance(remember + time.Second)
		if got := locate(t, b1, r, Assignment{}); got != home {
			t.Errorf("after the heal: %+v, want %+v", got, home)
		}
		// The verdict alone prevents the query.
		b.verdict["a"] = true
		asked = b.queryCount()
		if got := locate(t, b2, r, Assignment{}); got != local || b.queryCount() != asked {
			t.Errorf("against the verdict: %+v", got)
		}
	})
}

func TestCallersWaitForTheMainConferenceDuringAShortCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, b := two()
		r, b1 := room("r", "a"), b.cluster("b1")
		home := locate(t, b1, r, Assignment{})
		b.setCut("a", true)
		if _, err := b1.Main(t.Context(), r, Assignment{}); err == nil || !b1.MayReturn(r) {
			t.Fatalf("during the cut: error %v, may return %v", err, b1.MayReturn(r))
		}
		b.setCut("a", false)
		b.clock.Advance(recheck)
		if got, err := b1.Main(t.Context(), r, Assignment{}); got != home {
			t.Errorf("after the repair: %+v, %v", got, err)
		}
		b.verdict["a"] = true
		if b1.MayReturn(r) {
			t.Error("callers wait for a site that is down")
		}
		b.returning = map[string]bool{"a": true}
		if !b1.MayReturn(r) {
			t.Error("callers leave a site that answers during its hold-down")
		}
		clear(b.returning)
		locate(t, b1, r, Assignment{})
		b.verdict["a"] = false
		if b1.MayReturn(r) {
			t.Error("callers wait although their site has a local conference")
		}
	})
}

// After a partition heals, new callers go to the home site before it is trusted with existing ones. A local conference continues in its
// site, even if its node is lost or another takes it over.
func TestALocalConferenceContinuesAfterTheHeal(t *testing.T) {
	_, b := two()
	r, b1 := room("r", "a"), b.cluster("b1")
	b.verdict["a"] = true
	local := locate(t, b1, r, Assignment{})
	if local.Kind != store.KindLocal {
		t.Fatalf("%+v", local)
	}
	b.returning["a"] = true
	if got := locate(t, b1, r, Assignment{}); got.Kind != store.KindMain || got.Focus.Site != "a" {
		t.Errorf("a new caller goes to %+v", got)
	}
	main := Assignment{Focus: store.Place{Site: "a", Node: "a1"}, Kind: store.KindMain, Epoch: 1}
	if got, err := b1.Follow(t.Context(), r, main, main); err != nil || got.Kind != store.KindLocal {
		t.Errorf("one who lost the home goes to %+v %v", got, err)
	}
	b.verdict["a"] = false
	if got, err := b1.Follow(t.Context(), r, local, Assignment{}); err != nil || got.Kind != store.KindLocal {
		t.Errorf("one of the local conference goes to %+v %v", got, err)
	}
	got, err := b1.Follow(t.Context(), r, local, local)
	if err != nil || got.Kind != store.KindLocal || got.Epoch <= local.Epoch {
		t.Errorf("one whose local conference is over goes to %+v %v", got, err)
	}
	for _, n := range b.nodes {
		b.apply(registry.AdminCommand{Kind: registry.DrainNode, Name: n.Node, Own: true, On: true})
	}
	if got, err = b1.Follow(t.Context(), r, got, got); err != nil || got.Kind != store.KindMain {
		t.Errorf("when the whole site drains it goes to %+v %v", got, err)
	}
}

// A caller who gets no audio from the home site, although that responds, joins the local conference.
func TestLocalThoughHomeAnswers(t *testing.T) {
	_, b := two()
	r := room("r", "a")
	main := locate(t, b.cluster("b1"), r, Assignment{})
	got, err := b.cluster("b1").Around(t.Context(), r, main, Assignment{})
	if err != nil || got.Kind != store.KindLocal || got.Focus.Site != "b" {
		t.Errorf("%+v %v", got, err)
	}
	if again, err := b.cluster("b2").Around(t.Context(), r, main, Assignment{}); err != nil || again != got {
		t.Errorf("another local conference: %+v %v", again, err)
	}
	// Its conference has ended while the site had no quorum to release it.
	if next, err := b.cluster("b2").Around(t.Context(), r, main, got); err != nil || next.Kind != store.KindLocal || next.Epoch <= got.Epoch {
		t.Errorf("after its end: %+v %v", next, err)
	}
	if home := locate(t, b.cluster("b2"), r, Assignment{}); home.Kind != store.KindMain {
		t.Errorf("whoever can reach home: %+v", home)
	}
}

// Two nodes of a site are partitioned. The conference of one moves to a third node, once, with all its participants.
func TestConferenceMovesToWhereBothReach(t *testing.T) {
	clock := clockwork.NewFakeClock()
	s := newSite("a", clock, "a1", "a2", "a3", "a4")
	r := room("r", "a")
	was := locate(t, s.cluster("a1"), r, Assignment{})
	var others []*Cluster
	for _, n := range s.nodes {
		if n.Place != was.Focus {
			others = append(others, s.cluster(n.Node))
		}
	}
	got, err := others[0].Around(t.Context(), r, was, Assignment{})
	if err != nil || got.Kind != store.KindMain || got.Epoch <= was.Epoch || got.Focus == was.Focus || got.Focus == others[0].config.Self {
		t.Errorf("%+v %v, after %+v", got, err, was)
	}
	if same, err := others[1].Around(t.Context(), r, was, Assignment{}); err != nil || same != got {
		t.Errorf("the next who does not reach it: %+v %v, want %+v", same, err, got)
	}
	if now := locate(t, others[2], r, Assignment{}); now != got {
		t.Errorf("located at %+v, want %+v", now, got)
	}
	if _, err := others[0].Around(t.Context(), r, got, Assignment{}); !errors.Is(err, ErrNoOtherNode) {
		t.Errorf("moved again at once: %v", err)
	}
	clock.Advance(aroundEvery)
	s.setCut("a", true)
	if _, err := others[0].Around(t.Context(), r, got, Assignment{}); !errors.Is(err, ErrNoOtherNode) {
		t.Errorf("moved to a node that gives no sign of life: %v", err)
	}
}

// Without a quorum each node is its own focus, and callers can talk.
func TestNoQuorum(t *testing.T) {
	a, b := two()
	a.down = errors.New("no quorum")
	got := locate(t, a.cluster("a2"), room("r", "a"), Assignment{})
	if got.Kind != store.KindLocal || got.Focus.Node != "a2" || got.Epoch < 1000 {
		t.Errorf("%+v", got)
	}
	if next := locate(t, a.cluster("a2"), room("r", "a"), got); next.Epoch <= got.Epoch {
		t.Errorf("epoch %d after %d", next.Epoch, got.Epoch)
	}
	// Another site does not take that for an answer.
	if got := locate(t, b.cluster("b1"), room("r", "a"), Assignment{}); got.Kind != store.KindLocal || got.Focus.Site != "b" {
		t.Errorf("%+v", got)
	}
	// When the quorum is back, an epoch issued without it changes nothing, at the home site or at another site that also had none.
	a.down = nil
	main := locate(t, a.cluster("a1"), room("r", "a"), Assignment{})
	if after := locate(t, a.cluster("a2"), room("r", "a"), got); after != main || after.Kind != store.KindMain {
		t.Errorf("%+v after %+v", after, main)
	}
	b.setCut("a", true)
	local := locate(t, b.cluster("b1"), room("r", "a"), Assignment{})
	b.down = errors.New("no quorum")
	lone := locate(t, b.cluster("b1"), room("r", "a"), Assignment{})
	b.down = nil
	if !lone.Alone || local.Alone {
		t.Errorf("alone: %+v and %+v", local, lone)
	}
	for _, over := range []Assignment{main, lone} {
		if after := locate(t, b.cluster("b2"), room("r", "a"), over); after != local {
			t.Errorf("%+v after %+v, want %+v", after, over, local)
		}
	}
}

// An ended assignment is replaced under a higher epoch, even one that only the database knows.
func TestEndedAssignmentIsReplaced(t *testing.T) {
	a, _ := two()
	r := room("r", "a")
	first := locate(t, a.cluster("a1"), r, Assignment{})
	a.epochs["r"] = 500
	second := locate(t, a.cluster("a1"), r, first)
	if second.Epoch <= 500 {
		t.Errorf("epoch %d, and the database has seen 500", second.Epoch)
	}
	if late := locate(t, a.cluster("a2"), r, first); late != second {
		t.Errorf("who comes late replaced %+v by %+v", second, late)
	}
	a.apply(registry.NodeGone{Instance: registry.Instance{Node: second.Focus.Node, Incarnation: 1}})
	for i := range a.nodes {
		a.nodes[i].Alive = a.nodes[i].Node != second.Focus.Node
	}
	if third := locate(t, a.cluster("a1"), r, Assignment{}); third.Epoch <= second.Epoch || third.Focus == second.Focus {
		t.Errorf("%+v after its node was gone: %+v", second, third)
	}
}

// A lost conference continues at a node with some of its callers, if that node can take it.
func TestALostConferenceGoesToItsCallers(t *testing.T) {
	a, b := two()
	for i := range 20 {
		r := room(fmt.Sprint(i), "a")
		a.mix()
		b.mix()
		first := locate(t, a.cluster("a1"), r, Assignment{})
		for _, n := range a.nodes {
			if n.Place == first.Focus {
				continue
			}
			by := a.cluster("a1")
			if i%2 == 0 {
				a.mix(n.Place)
			} else { // the others of the site do not know
				b.mix(store.Place{Site: "b", Node: "b1"}, n.Place)
				by = b.cluster("b1")
			}
			if next := locate(t, by, r, first); next.Focus != n.Place {
				t.Errorf("room %d goes on at %v, has callers at %v", i, next.Focus, n.Place)
			}
			break
		}
	}
	a, _ = two()
	a.nodes[0].Draining = true
	a.mix(a.nodes[0].Place)
	if got := locate(t, a.cluster("a1"), room("r", "a"), locate(t, a.cluster("a2"), room("r", "a"), Assignment{})); got.Focus.Node == "a1" {
		t.Error("it goes to a node that drains")
	}
}

// A draining node gets no rooms, even if only gossip reports the drain.
func TestDrainingNodesAreLeftOut(t *testing.T) {
	a, _ := two()
	a.nodes[0].Draining = true
	a.apply(registry.Drain{Instance: registry.Instance{Node: "a2", Incarnation: 1}, Draining: true})
	for i := range 20 {
		if got := locate(t, a.cluster("a1"), room(fmt.Sprint(i), "a"), Assignment{}); got.Focus.Node != "a3" {
			t.Errorf("room %d at %s", i, got.Focus.Node)
		}
	}
}

// Rooms spread over nodes, and full ones get less.
func TestPlacement(t *testing.T) {
	var nodes []Node
	for i := range 6 {
		nodes = append(nodes, Node{Place: store.Place{Site: "a", Node: fmt.Sprint("n", i)}, Alive: true, Hosts: true, Capacity: 100})
	}
	placed := func() map[string]int {
		count := map[string]int{}
		for i := range 3000 {
			count[candidates(nodes, nodes[0].Place, store.RoomID(fmt.Sprint("room", i)))[0].Node]++
		}
		return count
	}
	for node, n := range placed() {
		if n < 350 || n > 650 {
			t.Errorf("%d of 3000 rooms at %s of 6", n, node)
		}
	}
	nodes[2].Seats = 50
	if n := placed()["n2"]; n > 150 {
		t.Errorf("%d rooms for a node that is half full when the others are empty", n)
	}
	before := candidates(nodes, nodes[0].Place, "r")[0]
	nodes[(int(before.Node[1]-'0')+1)%6].Seats = 3
	if after := candidates(nodes, nodes[0].Place, "r")[0]; after.Node != before.Node {
		t.Error("a few seats elsewhere moved a room")
	}
}

// Conferences that have ended are released in the background.
func TestRelease(t *testing.T) {
	a, _ := two()
	c := a.cluster("a1")
	got := locate(t, c, room("r", "a"), Assignment{})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	c.Release("r", got.Epoch)
	go func() { done <- c.Run(ctx) }()
	for len(c.releases) > 0 {
		time.Sleep(0)
	}
	stop()
	if err := <-done; err != nil {
		t.Error(err)
	}
	if _, assigned := c.Current("r"); assigned {
		t.Error("still assigned")
	}
}
