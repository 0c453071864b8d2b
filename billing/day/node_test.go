package day

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/replica"
)

const (
	heartbeat = time.Minute
	// copyEvery is the maximum age of a node's replica of the accounts.
	copyEvery = 5 * time.Minute
	// offlineCredit is an account's credit at each site during a database outage.
	offlineCredit = 20 * money.Unit
)

// node is a machine, whose state outlives its processes.
type node struct {
	history
	day     *day
	place   store.Place
	site    *site
	clock   *wallClock
	dir     string
	copy    *replica.Replica
	run     atomic.Pointer[run]       // nil: it takes no calls
	trouble atomic.Pointer[trouble]   // on its link to the database
	mended  atomic.Pointer[time.Time] // when the last fault ended
	given   []time.Time               // when it was declared lost; guarded by history.mu
}

// run is one lifetime of a node's process, wired as in server.
type run struct {
	*node
	store.NodeRun
	line     *dbLink
	journal  *journal.Journal
	service  *billing.Service
	stopping chan struct{} // closed when it hands its calls over
	dead     chan struct{} // closed when the process dies
	end      context.CancelFunc
	parts    sync.WaitGroup
	work     sync.WaitGroup // for callers
	parting  atomic.Pointer[parting]
	beaten   atomic.Pointer[time.Time] // time of the last heartbeat
}

func (d *day) newNode(name string, s *site) *node {
	n := &node{day: d, place: store.Place{Site: s.name, Node: name}, site: s, clock: newWallClock(), dir: filepath.Join(d.dir, name)}
	n.trouble.Store(&trouble{})
	n.mended.Store(&dayBegins)
	s.nodes = append(s.nodes, n)
	var err error
	n.copy, err = replica.Open(context.Background(), replica.DefaultConfig(filepath.Join(n.dir, "copy.db")), d.db, n.clock, hclog.NewNullLogger())
	d.must(err)
	d.must(n.copy.Refresh(context.Background()))
	return n
}

// start begins a run from the state on the disk.
func (n *node) start() {
	logger, now := hclog.NewNullLogger(), n.clock.Now().UTC()
	r := &run{node: n, stopping: make(chan struct{}), dead: make(chan struct{}), NodeRun: store.NodeRun{Place: n.place, Incarnation: now.UnixMicro(), StartedAt: now}}
	r.beaten.Store(new(time.Now()))
	r.parting.Store(newParting())
	r.line = &dbLink{Store: n.day.db, trouble: &n.trouble, dead: r.dead, day: n.day}
	guard := breaker.New(breaker.DefaultConfig(), r.line.Ping, n.clock, logger)
	credit := billing.NewCredit(offlineCredit, n.copy.CopiedAt, n.clock)
	credit.Divide(len(n.site.nodes))
	var err error
	r.journal, err = journal.Open(journal.Config{Config: wal.Config{Dir: n.journalDir()}, Recorded: credit.Delivered, Settled: credit.Delivered},
		r.line, guard, n.clock, logger)
	n.day.must(err)
	for _, p := range r.journal.Promises() {
		credit.Hold(p.Participant.AccountID, p.Participant.ID, p.Owed())
	}
	ctx, end := context.WithCancel(context.Background())
	r.end = end
	n.day.must(r.journal.StartRun(ctx, r.NodeRun))
	disk := mortal{r.journal, r}
	r.service = billing.NewService(struct {
		*replica.Reader
		mortal
	}{replica.NewReader(r.line, n.copy, guard), disk}, billing.DefaultPolicy(), n.clock, logger, billing.WithJournal(disk, credit))
	recovery := billing.NewRecovery(r.line, r.journal.Drained, n.site.goingOn, r.NodeRun, n.clock, logger)
	heart := billing.NewHeartbeater(disk, r.NodeRun, heartbeat, n.clock, logger)
	for _, part := range []func(context.Context) error{guard.Run, r.journal.Run, r.service.Run, recovery.Run, heart.Run, r.keepCopy} {
		r.parts.Go(func() {
			if err := part(ctx); err != nil && !r.line.isDead() {
				n.day.wrong("node %s: %v", n.place.Node, err)
			}
		})
	}
	n.run.Store(r)
	n.note("%s starts", n.place.Node)
}

// keepCopy is the replica's Run, over a link that can fail.
func (r *run) keepCopy(ctx context.Context) error {
	for {
		if r.line.Ping(ctx) == nil {
			r.day.must(r.copy.Refresh(context.Background()))
		}
		select {
		case <-time.After(copyEvery):
		case <-ctx.Done():
			return nil
		}
	}
}

// kill simulates a power loss: only the disk survives.
func (n *node) kill() {
	n.note("%s dies", n.place.Node)
	r := n.run.Swap(nil)
	close(r.dead)
	r.close()
}

// burn kills the process and destroys its journal. Delivered records remain.
func (n *node) burn() {
	n.kill()
	n.note("the disk of %s is lost", n.place.Node)
	n.day.must(os.RemoveAll(n.journalDir()))
}

// remove kills the process and declares the node lost, but it comes back.
func (n *node) remove() {
	n.kill()
	err := billing.ErrAlive
	for errors.Is(err, billing.ErrAlive) { // for long, if its clock was ahead
		time.Sleep(10 * time.Minute)
		err = n.giveUp()
	}
	n.day.must(err)
}

func (n *node) journalDir() string { return filepath.Join(n.dir, "journal") }

// stop ends the process gracefully, after other nodes have had time to take its calls.
func (n *node) stop() {
	n.note("%s stops", n.place.Node)
	r := n.run.Swap(nil)
	close(r.stopping)
	time.Sleep(time.Minute)
	r.end()
	r.parts.Wait()
	close(r.dead)
	r.close()
}

func (r *run) close() {
	r.end()
	r.work.Wait()
	r.parts.Wait()
	r.day.must(r.journal.Close())
}

// heard returns the time from after to the last heartbeat.
func (r *run) heard(after time.Time) time.Duration { return max(r.beaten.Load().Sub(after), 0) }

// do runs work in the process, and reports whether the process survived it.
func (r *run) do(work func()) (lived bool) {
	if r.line.isDead() {
		return false
	}
	ended := make(chan struct{})
	r.work.Go(func() {
		defer close(ended)
		work()
		lived = true
	})
	<-ended
	return lived
}

// mortal is a journal that stops writing once its process is dead.
type mortal struct {
	*journal.Journal
	run *run
}

func (m mortal) live() {
	if m.run.line.isDead() {
		runtime.Goexit()
	}
}

func (m mortal) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	m.live()
	return m.Journal.BeginStay(ctx, p, amount)
}

func (m mortal) RecordStay(ctx context.Context, p store.Participant, total, known money.Amount) error {
	m.live()
	return m.Journal.RecordStay(ctx, p, total, known)
}

func (m mortal) TakeStay(ctx context.Context, p store.Participant, total money.Amount) error {
	m.live()
	return m.Journal.TakeStay(ctx, p, total)
}

func (m mortal) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	m.live()
	return m.Journal.SettleStay(ctx, x)
}

func (m mortal) RefuseStay(ctx context.Context, p store.Participant) error {
	m.live()
	return m.Journal.RefuseStay(ctx, p)
}

var errDead = errors.New("the process is dead")

// Heartbeat notes the last heartbeat on the disk.
func (m mortal) Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error {
	if m.run.line.isDead() {
		return errDead
	}
	err := m.Journal.Heartbeat(ctx, node, incarnation, at)
	if err == nil {
		m.run.beaten.Store(new(time.Now()))
	}
	return err
}

func (m mortal) StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error {
	if m.run.line.isDead() {
		return errDead
	}
	return m.Journal.StopRun(ctx, node, incarnation, at)
}
