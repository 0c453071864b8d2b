package events

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

// world is sites whose nodes are in one process. Its lock stands for their Raft groups.
type world struct {
	*testing.T
	mu    sync.Mutex
	nodes map[store.Place]*member
	next  map[string]uint64
	cut   bool // between the sites
	// leader is a node's name, and unready what Ready returns.
	leader  string
	unready error
	batches int
}

type member struct {
	*Hub
	world *world
	place store.Place
	stop  func()
}

func newWorld(t *testing.T) *world {
	return &world{T: t, nodes: map[store.Place]*member{}, next: map[string]uint64{}}
}

// start starts a node that retains keep events. The first letter of its name is its site.
func (w *world) start(name string, keep int) *member {
	m := &member{world: w, place: store.Place{Site: name[:1], Node: name}}
	m.Hub = New(Config{Site: m.place.Site, Keep: keep, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	m.Join(network{m})
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes[m.place] = m
	if n := w.next[m.place.Site]; n > 0 {
		m.Applied(m.place.Site, n+1, nil)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { m.Run(ctx) })
	m.stop = func() {
		cancel()
		running.Wait()
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.nodes[m.place] == m {
			delete(w.nodes, m.place)
		}
	}
	w.Cleanup(m.stop)
	return m
}

func (w *world) setCut(cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = cut
}

// network is the world as a node sees it.
type network struct{ self *member }

func (n network) Ready() error {
	n.self.world.mu.Lock()
	defer n.self.world.mu.Unlock()
	return n.self.world.unready
}

func (n network) Leads() bool {
	n.self.world.mu.Lock()
	defer n.self.world.mu.Unlock()
	return n.self.world.leader == n.self.place.Node
}

func (n network) Self() NodeRun { return NodeRun{n.self.place.Node, 1} }

func (n network) Publish(_ context.Context, _ uint64, count int, data []byte) error {
	w, site := n.self.world, n.self.place.Site
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range w.nodes {
		if m.place.Site == site {
			m.Applied(site, w.next[site]+1, data)
		}
	}
	w.next[site] += uint64(count)
	w.batches++
	return nil
}

func (n network) Sites() []string {
	return slices.DeleteFunc([]string{"a", "b"}, func(s string) bool { return s == n.self.place.Site })
}

func (n network) Nodes(site string) (list []store.Place) {
	w := n.self.world
	w.mu.Lock()
	defer w.mu.Unlock()
	for place, m := range w.nodes {
		if place.Site == site && m != n.self && (!w.cut || site == n.self.place.Site) {
			list = append(list, place)
		}
	}
	return list
}

func (n network) reach(node store.Place) (*member, error) {
	w := n.self.world
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.nodes[node] == nil || w.cut && node.Site != n.self.place.Site {
		return nil, errors.New("it is out of reach")
	}
	return w.nodes[node], nil
}

func (n network) Fetch(ctx context.Context, node store.Place, ask PageRequest) (Page, error) {
	m, err := n.reach(node)
	if err != nil {
		return Page{}, err
	}
	page := m.Fetch(ctx, ask)
	_, err = n.reach(node)
	return page, err
}

func (n network) Subscribe(_ context.Context, node store.Place, w Subscription) error {
	m, err := n.reach(node)
	if err == nil {
		m.Subscribe(w)
	}
	return err
}

// customer reads at one node after the other.
type customer struct {
	filter Filter
	cursor string
	got    []string // the data of events, and the sites of losses
	room   int      // messages, before it is cut off
}

func (*customer) Abandon(string) {}

func (c *customer) WriteText(messages ...[]byte) error {
	for _, text := range messages {
		var m Message
		c.room--
		if c.room < 0 {
			return errors.New("it is cut off")
		}
		if err := json.Unmarshal(text, &m); err != nil {
			panic(err)
		}
		var data any
		json.Unmarshal(m.Data, &data)
		c.cursor = m.Cursor
		if m.Type == TypeLost {
			c.got = append(c.got, fmt.Sprint("lost ", data.(map[string]any)["site"]))
		} else if m.ID != "" {
			c.got = append(c.got, data.(string))
		}
	}
	return nil
}

// read reads up to most messages, for a second.
func (c *customer) read(at *member, most int) {
	from, err := ParseCursor(c.cursor, time.Now())
	if err != nil {
		at.world.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	c.room = most
	at.Read(ctx, c.filter, from, c, func() error { return nil })
}

const plenty = 1 << 30

// emit makes a node emit n events, and appends them to list.
func (m *member) emit(list []string, n int) []string {
	for range n {
		list = append(list, fmt.Sprint(m.place.Site, len(list)))
		m.Emit(store.EventCallStarted, About{}, list[len(list)-1])
	}
	time.Sleep(100 * time.Millisecond)
	return list
}

// Despite replaced nodes, partitions and disconnects at any point, the reader gets each event once, in its site's order.
func TestReaderGoesOnAtAnyNode(t *testing.T) {
	seeds := uint64(20)
	if !testenv.LongRun() {
		seeds = 2
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			w, dice, c := newWorld(t), rand.New(rand.NewPCG(seed, 1)), &customer{}
			names, told := []string{"a1", "a2", "a3", "b1", "b2"}, map[string][]string{}
			var nodes []*member
			for _, name := range names {
				nodes = append(nodes, w.start(name, 0))
			}
			c.read(nodes[0], plenty)
			for range 100 {
				switch i := dice.IntN(len(nodes)); dice.IntN(8) {
				case 0:
					if names[i][1] != '1' { // one of each site remembers
						nodes[i].stop()
						nodes[i] = w.start(names[i], 0)
						nodes[i].Subscribe(Subscription{})
					}
				case 1:
					w.setCut(dice.IntN(2) == 0)
				case 2, 3, 4:
					told[names[i][:1]] = nodes[i].emit(told[names[i][:1]], dice.IntN(2*pageSize))
				default:
					c.read(nodes[i], dice.IntN(3*pageSize))
				}
			}
			w.setCut(false)
			for range 4 {
				c.read(nodes[1], plenty)
			}
			for site, want := range told {
				if got := slices.DeleteFunc(slices.Clone(c.got), func(e string) bool { return e[:1] != site }); !slices.Equal(got, want) {
					t.Errorf("seed %d: of the %d events of site %s the reader has %d", seed, len(want), site, len(got))
				}
			}
			if len(c.got) != len(told["a"])+len(told["b"]) {
				t.Errorf("seed %d: it was told of a loss", seed)
			}
		})
	}
}

func TestSlowReaderIsToldWhatItHasLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, c := newWorld(t).start("a1", 3), &customer{}
		c.read(node, plenty)
		told := node.emit(nil, 1)
		c.read(node, plenty)
		node.emit(told, 5)
		c.read(node, plenty)
		if !slices.Equal(c.got, []string{"a0", "lost a", "a3", "a4", "a5"}) {
			t.Error(c.got)
		}
	})
}

func TestReadersGetWhatTheyAskFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := newWorld(t).start("a1", 0)
		node.emit(nil, 1) // before the readers' time
		queues, _ := Types([]string{" Queue.* ", "speaker.started"})
		readers := map[string]*customer{"[1 2 3]": {}, "[1 2]": {filter: Filter{Customer: "acme"}}, "[2]": {filter: Filter{Account: "sales"}},
			"[1 3]": {filter: Filter{Numbers: []string{"49891", "0891"}}}, "[2 4]": {filter: Filter{Types: queues}}}
		for _, c := range readers {
			c.read(node, plenty)
		}
		node.Emit(store.EventCallEnded, About{Customer: "acme", From: "49891"}, "1")
		node.Emit(store.EventQueueLeft, About{Customer: "acme", Account: "sales"}, "2")
		node.Emit(store.EventCallStarted, About{To: "0891"}, "3")
		node.Emit(store.EventSpeakerStarted, About{Customer: "acme"}, "4")
		for want, c := range readers {
			c.read(node, plenty)
			if fmt.Sprint(c.got) != want {
				t.Errorf("%+v gets %v, want %s", c.filter, c.got, want)
			}
		}
	})
}

func FuzzCursor(f *testing.F) {
	f.Add("1767225600000000,a%2Cb:1z:17,c:2:1")
	f.Add("1,a:::")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCursor(text, time.Unix(1, 0))
		if err != nil {
			if !errors.Is(err, store.ErrInvalid) {
				t.Fatal(err)
			}
			return
		}
		if again, err := ParseCursor(c.String(), time.Time{}); err != nil || again.String() != c.String() {
			t.Errorf("%q is written as %q: %v", text, c, err)
		}
	})
}
