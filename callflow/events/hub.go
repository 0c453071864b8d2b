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

	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Cluster gives access to the other nodes.
type Cluster interface {
	// Ready returns an error until the site supports events.
	Ready() error
	// Publish delivers a batch to Hub.Applied at all nodes of the site, once per serial number.
	Publish(ctx context.Context, serial uint64, count int, data []byte) error
	// Sites returns the other sites. Nodes returns a site's live, reachable nodes, except this one.
	Sites() []string
	Nodes(site string) []store.Place
	// Fetch and Subscribe call the Hub method of the same name at another node.
	Fetch(ctx context.Context, node store.Place, ask PageRequest) (Page, error)
	Subscribe(ctx context.Context, node store.Place, w Subscription) error
	// Leads reports whether this node is the site's Raft leader.
	Leads() bool
	// Self is this run of the node.
	Self() NodeRun
}

// Config is what a Hub needs.
type Config struct {
	Site   string
	Keep   int // retained events of this site; 0: DefaultKeep
	Clock  clockwork.Clock
	Logger hclog.Logger
}

const (
	DefaultKeep = 100_000
	// keepOfOthers is the number of retained events per other site. Readers further behind fetch from that site.
	keepOfOthers = 4096
	// keepUnread bounds the retained events of this site until the first read.
	keepUnread = 10_000
	// subscriptionLifetime is how long a subscription outlasts its last reader, who may reconnect.
	subscriptionLifetime = 2 * time.Minute
	renewInterval        = 10 * time.Second
	// rpcTimeout bounds an RPC to another node.
	rpcTimeout = time.Second
)

// Hub is a node's part of the event stream. Create it with New, and call Run. A nil Hub drops events.
type Hub struct {
	config   Config
	cluster  Cluster // nil outside a cluster
	own      *log
	began    time.Time
	demand   demand
	ends     runEnds
	outbox   outbox
	speaking speaking
	places   *quota.Pool[store.CustomerID] // customers' reader slots
	// Each event wakes all readers. They take turns, or they would fill every processor for a moment and delay the audio.
	turns *quota.Turns[store.CustomerID]
	open  context.Context
	shut  context.CancelFunc
	tasks sync.WaitGroup

	mu       sync.Mutex
	others   map[string]*log
	changed  chan struct{}                  // closed when a log grows
	readers  map[*reader]bool               // of this node
	speakers map[store.CustomerID]time.Time // expiry of speaker subscriptions; "": all customers
}

// New returns a hub that is standalone until Join.
func New(c Config) *Hub {
	h := &Hub{config: c, began: c.Clock.Now().Truncate(time.Microsecond), own: &log{keep: min(cmp.Or(c.Keep, DefaultKeep), keepUnread)},
		outbox: newOutbox(), places: quota.NewPool[store.CustomerID](customerReaders, readersEach), others: map[string]*log{},
		changed: make(chan struct{}), readers: map[*reader]bool{}, speakers: map[store.CustomerID]time.Time{},
		turns: quota.NewTurns[store.CustomerID](quota.Limits{Running: max(runtime.NumCPU()/2, 2), RunningEach: 1, WaitingEach: MaxReaders})}
	h.demand.renewed, h.ends.stopped = make(chan struct{}, 1), map[string]uint64{}
	h.speaking.in = map[store.ConferenceID][]store.ParticipantID{}
	h.demand.extend(h.began.Add(2 * renewInterval)) // other nodes' readers have not subscribed here yet
	h.open, h.shut = context.WithCancel(context.Background())
	return h
}

// Join connects the hub to a cluster. Call it before Run.
func (h *Hub) Join(c Cluster) { h.cluster = c }

// Ready returns an error until events can be read.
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
		h.tasks.Go(h.renewSubscriptions)
		h.tasks.Go(h.reportFailures)
	}
	h.publish(ctx)
	h.mu.Lock()
	h.shut()
	h.mu.Unlock()
	h.tasks.Wait()
	return nil
}

// Applied receives batches in the site's order. It is a raftgroup.Events.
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

// next returns a channel that is closed when more events arrive.
func (h *Hub) next() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.changed
}

// Subscription announces that readers want events.
type Subscription struct {
	Speakers []store.CustomerID `json:"Speakers,omitempty"` // customers whose speaker events are wanted too; "": all
}

// Subscribe makes this node publish its events without delay, and produce the optional ones.
func (h *Hub) Subscribe(w Subscription) {
	h.noteReader()
	h.mu.Lock()
	defer h.mu.Unlock()
	now := h.config.Clock.Now()
	maps.DeleteFunc(h.speakers, func(_ store.CustomerID, until time.Time) bool { return now.After(until) })
	for _, customer := range w.Speakers {
		h.speakers[customer] = now.Add(subscriptionLifetime)
	}
}

// SpeakersWanted returns a predicate for the customers whose speaker events are wanted, or nil if there are none.
func (h *Hub) SpeakersWanted() func(store.CustomerID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	until, now := maps.Clone(h.speakers), h.config.Clock.Now()
	maps.DeleteFunc(until, func(_ store.CustomerID, t time.Time) bool { return now.After(t) })
	if len(until) == 0 {
		return nil
	}
	return func(c store.CustomerID) bool { return !until[""].IsZero() || !until[c].IsZero() }
}

// subscribeEverywhere subscribes at all reachable nodes, and waits for them.
func (h *Hub) subscribeEverywhere(w Subscription) {
	h.Subscribe(w)
	if h.cluster == nil {
		return
	}
	ctx, cancel := context.WithTimeout(h.open, rpcTimeout)
	defer cancel()
	var nodes []store.Place
	for _, site := range append(h.cluster.Sites(), h.config.Site) {
		nodes = append(nodes, h.cluster.Nodes(site)...)
	}
	fanout.Each(nodes, func(node store.Place) { _ = h.cluster.Subscribe(ctx, node, w) }) // the next renewal retries
}

// Stats has current values, and totals since the start.
type Stats struct {
	Readers   int
	Published uint64 // by this node
	Dropped   uint64 // not accepted by the site in time
}

// Stats returns the counters.
func (h *Hub) Stats() Stats {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Stats{Readers: len(h.readers), Published: h.outbox.published.Load(), Dropped: h.outbox.dropped.Load()}
}
