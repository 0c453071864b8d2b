package events

import (
	"cmp"
	"context"
	"encoding/json"
	"hash/fnv"
	"maps"
	"runtime"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Cluster is the other nodes.
type Cluster interface {
	// Ready says why the site cannot have events yet; nil: it can.
	Ready() error
	// Publish has Hub.Applied called with a batch at all nodes of the site, once for each serial number.
	Publish(ctx context.Context, serial uint64, count int, data []byte) error
	// Sites are the other ones. Nodes are the live ones of a site that are in reach, without this one.
	Sites() []string
	Nodes(site string) []store.Place
	// Fetch and Wish are answered by the method of Hub with the same name.
	Fetch(ctx context.Context, node store.Place, ask Ask) (Page, error)
	Wish(ctx context.Context, node store.Place, w Wish) error
	// Leads reports whether this node is the site's Raft leader.
	Leads() bool
	// Self is this run of the node.
	Self() NodeRun
}

// Config is what a Hub needs.
type Config struct {
	Site   string
	Keep   int // events of the own site; 0: DefaultKeep
	Clock  clockwork.Clock
	Logger hclog.Logger
}

const (
	DefaultKeep = 100_000
	// keepOfOthers events of each other site are kept. Readers who are further behind ask there.
	keepOfOthers = 4096
	// keepUnread events of the own site are kept at most until the first reader has asked for any.
	keepUnread = 10_000
	// wishTime is how long a wish holds after its last reader has gone: it may come back.
	wishTime  = 2 * time.Minute
	wishEvery = 10 * time.Second
	// askTime bounds a question to another node.
	askTime = time.Second
)

// Hub is a node's part in the stream. Make one with New; call Run. A nil Hub takes events, and drops them.
type Hub struct {
	config  Config
	cluster Cluster // nil: there is none
	own     *log
	began   time.Time
	demand  demand
	ends    runEnds
	outbox  outbox
	places  *quota.Pool[store.CustomerID] // of customers' readers
	// Each event wakes all readers. They take turns, or they would fill every processor for a moment and delay the audio.
	turns *quota.Turns[store.CustomerID]
	open  context.Context
	shut  context.CancelFunc
	tasks sync.WaitGroup

	mu       sync.Mutex
	others   map[string]*log
	changed  chan struct{}                  // closed when a log has more
	readers  map[*reader]bool               // of this node
	speakers map[store.CustomerID]time.Time // until when theirs are wanted; "": those of all
}

// New makes the hub of a node without a cluster, until Join.
func New(c Config) *Hub {
	h := &Hub{config: c, began: c.Clock.Now().Truncate(time.Microsecond), own: &log{keep: min(cmp.Or(c.Keep, DefaultKeep), keepUnread)},
		outbox: newOutbox(), places: quota.NewPool[store.CustomerID](customerReaders, readersEach), others: map[string]*log{},
		changed: make(chan struct{}), readers: map[*reader]bool{}, speakers: map[store.CustomerID]time.Time{},
		turns: quota.NewTurns[store.CustomerID](quota.Limits{Running: max(runtime.NumCPU()/2, 2), RunningEach: 1, WaitingEach: MaxReaders})}
	h.demand.renewed, h.ends.stopped = make(chan struct{}, 1), map[string]uint64{}
	h.demand.extend(h.began.Add(2 * wishEvery)) // the readers of other nodes have not told this one yet
	h.open, h.shut = context.WithCancel(context.Background())
	return h
}

// Join makes it one of a cluster; before Run.
func (h *Hub) Join(c Cluster) { h.cluster = c }

// Ready says why nobody can read yet; nil: they can.
func (h *Hub) Ready() error {
	if h.cluster == nil {
		return nil
	}
	return h.cluster.Ready()
}

// Run publishes events until ctx is done. Then it publishes the last ones, and ends all reading.
func (h *Hub) Run(ctx context.Context) error {
	if h.cluster == nil {
		h.own.add(Place{eraOf(h.began.String()), 1}, nil, h.began)
	} else {
		h.tasks.Go(h.keepWishing)
		h.tasks.Go(h.reportFailures)
	}
	h.publish(ctx)
	h.mu.Lock()
	h.shut()
	h.mu.Unlock()
	h.tasks.Wait()
	return nil
}

// Applied takes a batch in the order of the site. It is a raftgroup.Events.
func (h *Hub) Applied(group string, first uint64, data []byte) {
	var batch []*Event
	if data != nil {
		if err := json.Unmarshal(data, &batch); err != nil { // readers are told of the gap with the next batch
			h.config.Logger.Error("decoding the site's events failed", "error", err)
			return
		}
	}
	var whole time.Time
	if first > 1 {
		whole = h.config.Clock.Now()
	}
	h.ends.observe(batch)
	h.own.add(Place{eraOf(group), first}, batch, whole)
	h.wake()
}

func eraOf(name string) string {
	sum := fnv.New32a()
	sum.Write([]byte(name))
	return strconv.FormatUint(uint64(sum.Sum32()), 36)
}

func (h *Hub) wake() {
	h.mu.Lock()
	defer h.mu.Unlock()
	close(h.changed)
	h.changed = make(chan struct{})
}

// next is closed when there are more events.
func (h *Hub) next() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.changed
}

// Wish says that somebody wants events.
type Wish struct {
	Speakers []store.CustomerID `json:"Speakers,omitempty"` // whose speakers are wanted too; "": those of all
}

// Wish has this node publish its events without delay, and produce the optional ones.
func (h *Hub) Wish(w Wish) {
	h.noteReader()
	h.mu.Lock()
	defer h.mu.Unlock()
	now := h.config.Clock.Now()
	maps.DeleteFunc(h.speakers, func(_ store.CustomerID, until time.Time) bool { return now.After(until) })
	for _, customer := range w.Speakers {
		h.speakers[customer] = now.Add(wishTime)
	}
}

// SpeakersWanted says of each customer whether its speakers are to be told of; nil: nobody's are.
func (h *Hub) SpeakersWanted() func(store.CustomerID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	until, now := maps.Clone(h.speakers), h.config.Clock.Now()
	if maps.DeleteFunc(until, func(_ store.CustomerID, t time.Time) bool { return now.After(t) }); len(until) == 0 {
		return nil
	}
	return func(c store.CustomerID) bool { return !until[""].IsZero() || !until[c].IsZero() }
}

// wishEverywhere tells all nodes that are in reach, and waits for them.
func (h *Hub) wishEverywhere(w Wish) {
	if h.Wish(w); h.cluster == nil {
		return
	}
	ctx, cancel := context.WithTimeout(h.open, askTime)
	defer cancel()
	var told sync.WaitGroup
	for _, site := range append(h.cluster.Sites(), h.config.Site) {
		for _, node := range h.cluster.Nodes(site) {
			told.Go(func() { _ = h.cluster.Wish(ctx, node, w) }) // it is told again in a while
		}
	}
	told.Wait()
}

// Stats are counts of now, and since the start.
type Stats struct {
	Readers   int
	Published uint64 // by this node
	Dropped   uint64 // for the site did not take them in time
}

// Stats tells how it goes.
func (h *Hub) Stats() Stats {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Stats{Readers: len(h.readers), Published: h.outbox.published.Load(), Dropped: h.outbox.dropped.Load()}
}
