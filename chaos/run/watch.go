package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/cpu"
	"github.com/conclave-voice/conclave/testenv/invariants"
)

// watch monitors the system while callers talk.
type watch struct {
	*runner
	stop  context.CancelFunc
	ended sync.WaitGroup

	writes  []history.Sample
	machine history.Machine
	stalls  []history.Span
	broken  []history.Remnant
}

func (r *runner) watch(ctx context.Context) *watch {
	w := &watch{runner: r}
	ctx, w.stop = context.WithCancel(ctx)
	w.ended.Go(func() { w.noteStalls(ctx) })
	w.ended.Go(func() { w.measureMachine(ctx) })
	if r.system.Store() != nil {
		w.ended.Go(func() { w.countWrites(ctx) })
		w.ended.Go(func() { w.checkAlways(ctx) })
		if r.hasWrongClocks() {
			r.sights = sights{}
			w.ended.Go(func() {
				every(ctx, sightEvery, func() { _ = r.sights.look(ctx, r) }) // the next poll makes up for a failure
			})
		}
	}
	return w
}

// end stops monitoring, and adds the observations to the history.
func (w *watch) end(seen *history.Run) {
	w.stop()
	w.ended.Wait()
	seen.Writes, seen.Stood, seen.Machine = w.writes, w.stalls, w.machine
	seen.Left = append(w.broken, seen.Left...)
}

// every does something at each tick until ctx ends.
func every(ctx context.Context, d time.Duration, do func()) {
	ticker := time.NewTicker(d)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			do()
		}
	}
}

// countWrites records the rows written per second. PostgreSQL's count lags by up to a second.
func (w *watch) countWrites(ctx context.Context) {
	last := -1.0
	every(ctx, time.Second, func() {
		var n float64
		if err := w.system.Store().QueryRowContext(ctx, `SELECT coalesce(sum(n_tup_ins + n_tup_upd + n_tup_del), 0) FROM pg_stat_user_tables`).Scan(&n); err != nil {
			return // not PostgreSQL, or unavailable and so without writes
		}
		if last >= 0 && n >= last { // another server, or a restored one, counts anew
			w.writes = append(w.writes, history.Sample{At: time.Now(), Value: n - last})
		}
		last = n
	})
}

// If this process gets no CPU time for longer than stalled, audio may be lost, so the callers' audio is unknown.
const (
	stallLook = 20 * time.Millisecond
	stalled   = 120 * time.Millisecond
)

func (w *watch) noteStalls(ctx context.Context) {
	last := time.Now()
	every(ctx, stallLook, func() {
		now := time.Now()
		if now.Sub(last) > stalled {
			w.stalls = append(w.stalls, history.Span{From: last, To: now})
		}
		last = now
	})
}

// machineEvery is about as long as the shortest gap that breaks a promise. The kernel counts 50 ticks of each CPU in that time.
const machineEvery = 500 * time.Millisecond

func (w *watch) measureMachine(ctx context.Context) {
	from := time.Now()
	before, err := cpu.Read()
	if err != nil {
		w.Log.Warn("the machine's load is unknown, so all timing is judged", "error", err)
		return
	}
	w.machine.CPUs = before.CPUs
	every(ctx, machineEvery, func() {
		reading, err := cpu.Read()
		if err != nil {
			return // the next sample covers this time too
		}
		s := history.MachineSample{From: from, To: time.Now(), Queue: float64(reading.Runnable)}
		s.Idle, s.Steal = reading.Since(before)
		w.machine.Samples = append(w.machine.Samples, s)
		from, before = s.To, reading
	})
}

// recordTime is how long a record may take to reach the database. A node that stalls in a transaction keeps the account locked until the
// database aborts it.
const recordTime = 70 * time.Second

// checkAlways checks the invariants that must always hold.
func (w *watch) checkAlways(ctx context.Context) {
	since := map[string]time.Time{} // when each violation was first seen
	every(ctx, 3*time.Second, func() {
		broken, err := invariants.CheckStore(ctx, w.system.Store(), invariants.Always())
		if err != nil {
			return // the database has a fault, or the run is over
		}
		now := time.Now()
		maps.DeleteFunc(since, func(b string, _ time.Time) bool { return !slices.Contains(broken, b) })
		for _, b := range broken {
			if since[b].IsZero() {
				since[b] = now
			}
			found := remnant("database", b)
			if found.Rule == invariants.OneStay && now.Sub(since[b]) < recordTime {
				continue
			}
			if !slices.ContainsFunc(w.broken, func(r history.Remnant) bool { return r.Rule == found.Rule }) {
				found.What += fmt.Sprintf(" (first seen %s)", since[b].Format("15:04:05"))
				w.broken = append(w.broken, found)
			}
		}
	})
}

// remnant parses a violation from package invariants.
func remnant(where, text string) history.Remnant {
	rule, what, _ := strings.Cut(text, ": ")
	return history.Remnant{Where: where, Rule: rule, What: what}
}
