package copies

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// cluster is nodes with real disks and a real database, which call one another directly. The test runs their loops step by step.
type cluster struct {
	*testing.T
	clock   *clockwork.FakeClock
	db      *sqlstore.Store
	nodes   []*node
	bucket  Bucket
	onChunk func(*Chunk) error // may damage or lose a chunk on its way
}

// node is named after its site: a1 is at site a.
type node struct {
	cluster      *cluster
	config       Config
	incarnation  uint64
	off, removed bool
	unmet        bool // it has not joined yet, and only records
	isolated     bool // see Peers
	disk         *Disk
	replicator   *Replicator
	auditor      *Auditor
}

func newCluster(t *testing.T, bucket Bucket, names ...string) *cluster {
	c := &cluster{T: t, clock: clockwork.NewFakeClockAt(time.Now()), bucket: bucket}
	c.loseDatabase()
	for _, name := range names {
		n := &node{cluster: c}
		n.config = Config{Dir: t.TempDir(), Self: store.Place{Site: name[:1], Node: name}, Copies: 2, Limit: rate.NewLimiter(rate.Inf, 0),
			Peers: n, Bucket: bucket, Clock: c.clock, Logger: hclog.NewNullLogger()}
		c.nodes = append(c.nodes, n)
		n.start()
	}
	return c
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// loseDatabase restores a backup from before the first recording.
func (c *cluster) loseDatabase() {
	c.db = sqltest.SQLite(c.T)
	c.must(c.db.CreateCustomer(c.Context(), store.Customer{ID: "c", Name: "c", CreatedAt: c.clock.Now()}))
	for _, n := range c.nodes {
		n.auditor.store = c.db
	}
}

func (c *cluster) node(name string) *node {
	return c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.config.Self.Node == name })]
}

func (n *node) start() {
	c := n.cluster
	disk, err := OpenDisk(n.config)
	c.must(err)
	c.Cleanup(func() { c.must(disk.Close()) })
	disk.Scan(c.Context())
	n.disk, n.replicator, n.auditor = disk, NewReplicator(disk), NewAuditor(disk, c.db)
	n.off = false
	n.incarnation++
}

// after advances the clock, and runs each node's due work.
func (c *cluster) after(d time.Duration) {
	c.Helper()
	c.clock.Advance(d)
	ctx := c.Context()
	for range 2 {
		for _, n := range c.nodes {
			if n.off || n.unmet {
				continue
			}
			n.replicator.holders.verify(ctx)
			for n.replicator.pass(ctx, promptLane) || n.replicator.pass(ctx, bulkLane) {
			}
			n.replicator.count()
			c.must(n.auditor.auditDisk(ctx))
			if c.bucket != nil {
				_ = n.auditor.auditBucket(ctx) // tests make the bucket unavailable
			}
		}
	}
}

// recorded is a finished segment with a mix of three chunks, and a track.
type recorded struct {
	recording.Finished
	mix []byte
}

func (r recorded) ref() Ref { return Ref{r.Recording.ID, r.Segment.ID} }

// record writes a segment as a Recorder does, and stores its rows.
func (n *node) record() recorded {
	c, now := n.cluster, n.cluster.clock.Now().UTC().Truncate(time.Microsecond)
	r := recorded{mix: make([]byte, 2*chunkSize+100)}
	_, _ = rand.NewChaCha8([32]byte{1}).Read(r.mix)
	r.Recording = store.Recording{ID: store.NewRecordingID(), CustomerID: "c", RoomID: "room", ConferenceID: "conference",
		Format: store.FormatWAV, Tracks: true, StartedAt: now.Add(-time.Minute)}
	r.Segment = store.RecordingSegment{ID: store.NewSegmentID(), RecordingID: r.Recording.ID, Number: 1, ConferenceID: "conference",
		Place: n.config.Self, Path: "conference/" + string(r.Recording.ID) + "-001", StartedAt: r.Recording.StartedAt, EndedAt: now,
		Octets: int64(len(r.mix)), Reason: store.RecordingStopped}
	metadata, err := json.Marshal(r.Finished)
	c.must(err)
	folder := filepath.Join(n.config.Dir, r.Segment.Path)
	c.must(os.MkdirAll(folder, 0o700))
	for name, content := range map[string][]byte{"mix.wav": r.mix, "ann.wav": nil, recording.MetadataFile: metadata} {
		c.must(os.WriteFile(filepath.Join(folder, name), content, 0o600))
	}
	r.Recording.StoppedAt, r.Recording.Reason, r.Segment.Tracks = now, store.RecordingStopped, []store.ParticipantID{"ann"}
	c.deliver(r)
	n.disk.Add(r.Segment.Path)
	return r
}

// deliver does what the writer's journal does.
func (c *cluster) deliver(r recorded) {
	c.must(errors.Join(c.db.PutRecording(c.Context(), r.Recording), c.db.PutSegment(c.Context(), r.Segment)))
}

// heldBy checks which disks have the whole mix, whether their nodes are on or off.
func (c *cluster) heldBy(r recorded, want string) {
	c.Helper()
	if got := c.holders(r); got != want {
		c.Fatalf("the segment is at %q, want %q", got, want)
	}
}

func (c *cluster) holders(r recorded) string {
	var names []string
	for _, n := range c.nodes {
		for _, folder := range []string{r.Segment.Path, n.disk.held + "/" + string(r.Segment.ID)} {
			if mix, _ := os.ReadFile(filepath.Join(n.config.Dir, folder, "mix.wav")); slices.Equal(mix, r.mix) {
				names = append(names, n.config.Self.Node)
			}
		}
	}
	return strings.Join(names, " ")
}

// plays checks that a node can read the mix and the track.
func (n *node) plays(r recorded) {
	c := n.cluster
	c.Helper()
	for track, want := range map[store.ParticipantID][]byte{"": r.mix, "ann": nil} {
		f, err := NewLibrary(n.disk).Open(c.Context(), r.ref(), store.FormatWAV, track)
		c.must(err)
		got, err := io.ReadAll(f)
		c.must(errors.Join(err, f.Close()))
		if !slices.Equal(got, want) {
			c.Errorf("track %q has %d bytes that differ from the %d recorded ones", track, len(got), len(want))
		}
	}
}

func (n *node) Nodes() (list []Node) {
	for _, o := range n.cluster.nodes {
		if o != n && !o.removed {
			list = append(list, Node{Place: o.config.Self, Incarnation: o.incarnation, Up: !o.off && !o.unmet, Stores: true})
		}
	}
	return list
}

func (n *node) Isolated() bool { return n.isolated }

func (n *node) Holds(ctx context.Context, to store.Place, ids []store.SegmentID) ([]store.SegmentID, error) {
	return n.cluster.node(to.Node).disk.Holds(ctx, ids)
}

func (n *node) Offer(ctx context.Context, to store.Place, o Offer) (Progress, error) {
	return n.cluster.node(to.Node).disk.Offer(ctx, o)
}

func (n *node) Write(_ context.Context, to store.Place, c Chunk) error {
	if n.cluster.onChunk != nil {
		if err := n.cluster.onChunk(&c); err != nil {
			return err
		}
	}
	return n.cluster.node(to.Node).disk.Write(c)
}

func (n *node) Commit(_ context.Context, to store.Place, c Commit) error {
	return n.cluster.node(to.Node).disk.Commit(c)
}
