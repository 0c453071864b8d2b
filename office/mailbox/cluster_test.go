package mailbox

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

var bob = Box{"acme", "bob"}

// cluster is nodes with real states and disks. The test moves their records, and runs their keepers.
type cluster struct {
	*testing.T
	clock *clockwork.FakeClock
	nodes map[string]*node
	cut   sync.Map // the names of the nodes that reach no other
}

// node is the clips.Peers of its own store.
type node struct {
	*Mailboxes
	cluster *cluster
	name    string
}

func placeOf(name string) store.Place { return store.Place{Site: name[:1], Node: name} }

// newCluster takes names that begin with the letter of their site.
func newCluster(t *testing.T, names ...string) *cluster {
	c := &cluster{T: t, clock: clockwork.NewFakeClock(), nodes: map[string]*node{}}
	for _, name := range names {
		state, err := officestate.Open(officestate.Config{Clock: c.clock, Logger: hclog.NewNullLogger()})
		c.must(err)
		n := &node{cluster: c, name: name}
		audio := &clips.Store{Dir: t.TempDir(), Self: placeOf(name), Peers: n}
		n.Mailboxes = New(Config{State: state, Clips: audio, Clock: c.clock, Logger: hclog.NewNullLogger()})
		c.nodes[name] = n
	}
	return c
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *cluster) connected(a, b string) bool {
	_, aCut := c.cut.Load(a)
	_, bCut := c.cut.Load(b)
	return a != b && !aCut && !bCut
}

// Nodes includes those that are cut off, as gossip does for a while.
func (n *node) Nodes() (nodes []store.Place) {
	for name := range n.cluster.nodes {
		if name != n.name {
			nodes = append(nodes, placeOf(name))
		}
	}
	return nodes
}

var errCut = errors.New("the node is cut off")

func (n *node) Read(_ context.Context, at store.Place, r clips.Range) (clips.Content, error) {
	if !n.cluster.connected(n.name, at.Node) {
		return clips.Content{}, errCut
	}
	return n.cluster.nodes[at.Node].config.Clips.Read(r)
}

func (n *node) Write(_ context.Context, at store.Place, p clips.Piece) error {
	if !n.cluster.connected(n.name, at.Node) {
		return errCut
	}
	return n.cluster.nodes[at.Node].config.Clips.Write(p)
}

// shareRecords lets each node learn the records of those that it reaches.
func (c *cluster) shareRecords() {
	now, cancel := context.WithCancel(c.Context())
	cancel()
	for _, from := range c.nodes {
		for _, to := range c.nodes {
			if c.connected(from.name, to.name) {
				to.config.State.Learn(from.config.State.Changes(now, feed.Cursor{}, true).Items)
			}
		}
	}
}

// settle also does the keepers' work.
func (c *cluster) settle() {
	c.shareRecords()
	for _, n := range c.nodes {
		n.keeper.sweep()
		for n.keeper.fetchNext(c.Context()) {
		}
		n.keeper.removeObsolete()
	}
}

// holders returns the name of a node for each clip that it has.
func (c *cluster) holders() (names []string) {
	for name, n := range c.nodes {
		sizes, err := n.config.Clips.List()
		c.must(err)
		names = append(names, slices.Repeat([]string{name}, len(sizes))...)
	}
	return slices.Sorted(slices.Values(names))
}

// sound is a tone, or silence for 0 Hz.
func sound(hertz float64, d time.Duration) []int16 {
	pcm := make([]int16, clips.Size(d))
	for i := range pcm {
		pcm[i] = int16(3000 * math.Sin(2*math.Pi*hertz*float64(i)/clips.Rate))
	}
	return pcm
}

func speak(t *Tape, pcm []int16) {
	for frame := range slices.Chunk(pcm, frameSize) {
		t.Push(frame, nil)
	}
}

func (n *node) record(id string, pcm []int16) *Recording {
	r := n.Record(bob, Message{ID: id, To: "bob", At: n.cluster.clock.Now()})
	speak(r.Tape, pcm)
	return r
}

func (n *node) leave(id string, pcm []int16) Message {
	n.cluster.Helper()
	m, err := n.record(id, pcm).Deliver()
	n.cluster.must(err)
	return m
}

// dies ends a node's recording after its periodic save, and cuts the node off.
func (n *node) dies(r *Recording) {
	r.Abandon()
	n.cluster.must(r.save(false))
	n.cluster.shareRecords()
	n.cluster.cut.Store(n.name, true)
}

// plays checks that a node has one message, with some audio.
func (n *node) plays(want []int16) {
	c := n.cluster
	c.Helper()
	messages := n.Messages(bob)
	if len(messages) != 1 {
		c.Fatalf("%s has the messages %+v", n.name, messages)
	}
	got, err := n.Audio(c.Context(), messages[0].Audio)
	c.must(err)
	if !slices.Equal(got, decode(encode(want))) {
		c.Errorf("%s plays %d samples, which are not the %d that were said", n.name, len(got), len(want))
	}
}
