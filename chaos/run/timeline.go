package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
)

// faults runs the scenario's faults on schedule.
type faults struct {
	*runner
	ctx   context.Context // ends when all are to be repaired
	stop  context.CancelFunc
	group errgroup.Group
	// broken are closed when their steps have been applied or abandoned, before the repair.
	broken []chan struct{}

	mu     sync.Mutex
	seen   []history.Fault
	failed []history.Remnant
}

func (r *runner) startFaults(ctx context.Context) *faults {
	f := &faults{runner: r, seen: make([]history.Fault, len(r.Faults))}
	f.ctx, f.stop = context.WithCancel(ctx)
	r.faults.Store(f)
	for range r.Faults {
		f.broken = append(f.broken, make(chan struct{}))
	}
	for i, step := range r.Faults {
		f.group.Go(func() error { return f.carryOut(i, step) })
	}
	return f
}

// end repairs all faults, waits for that, and records them.
func (f *faults) end() error {
	f.stop()
	err := f.group.Wait()
	f.runner.seen.Left = append(f.runner.seen.Left, f.failed...)
	for _, fault := range f.seen {
		if !fault.From.IsZero() {
			f.runner.seen.Faults = append(f.runner.seen.Faults, fault)
		}
	}
	if len(f.Faults) > 0 && len(f.runner.seen.Faults) == 0 {
		f.runner.seen.Left = append(f.runner.seen.Left, history.Remnant{Where: "operator", Rule: ordered, What: "nothing at all was broken"})
	}
	slices.SortStableFunc(f.runner.seen.Faults, func(a, b history.Fault) int { return a.From.Compare(b.From) })
	return err
}

// ordered is the rule that is broken when a fault cannot be applied.
const ordered = "the scenario's steps were carried out"

// mendTime bounds the repair of a fault, whose own context may have ended.
const mendTime = 2 * time.Minute

// carryOut applies one fault on schedule, and repairs it.
func (f *faults) carryOut(i int, step scenario.Step) error {
	done := sync.OnceFunc(func() { close(f.broken[i]) })
	defer done()
	sleep(f.ctx, step.At-time.Since(f.began))
	f.awaitServers(step, step.At)
	if f.ctx.Err() != nil {
		return nil
	}
	seen := history.Fault{ID: i + 1, Kind: string(step.Kind), Text: step.Fault.String()}
	fault := step.Fault
	on, err := f.find(f.ctx, fault.On)
	if errors.Is(err, errNoNeighbour) { // an earlier fault has moved the room to a site with one node
		f.Say("%v: skipped: %s: %v", f.since(), step.Fault, err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", step, err)
	}
	fault.On = on
	seen.On = where(fault)
	if text := fault.String(); text != seen.Text {
		seen.Text += " (" + text + ")"
	}
	ends := step.At + step.For
	if step.Aim.Verb != "" {
		seen.Missed = !f.aims.await(f.ctx, scenario.Step{Aim: step.Aim, Fault: fault})
		if seen.Missed {
			f.Say("%v: nobody there %s within %v, so the fault comes without that step", f.since(), step.Aim.Verb, scenario.AimTime)
		}
		ends = time.Since(f.began) + step.For
	}
	f.Say("%v: %s", f.since(), seen.Text)
	seen.From = time.Now()
	f.note(i, seen)
	if step.Kind == scenario.Rejoin {
		f.database.readStrayWrites(f.ctx) // before the old primary loses its data
	}
	mend, err := f.breaker.Break(f.ctx, fault)
	if step.Kind == scenario.Lag {
		seen.From = time.Now() // the replica has caught up first
	}
	done()
	if err != nil && step.Kind.OfServers() && f.ctx.Err() == nil {
		return fmt.Errorf("%s: %w", step, err) // the nodes have no part in it
	}
	if err != nil && f.ctx.Err() == nil {
		seen.Text += fmt.Sprintf("; not all of it was done: %v", err)
		f.fail(step, err)
	}
	if step.For > 0 {
		sleep(f.ctx, ends-time.Since(f.began))
		f.awaitServers(step, step.At+step.For)
	} else if step.Lasts() {
		<-f.ctx.Done()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(f.ctx), mendTime)
	defer cancel()
	err = mend(ctx)
	seen.To = time.Now()
	f.note(i, seen)
	if step.Lasts() {
		f.Say("%v: repaired: %s", f.since(), step.Fault)
	}
	if err != nil {
		f.fail(step, fmt.Errorf("repair it: %w", err))
	}
	return nil
}

// awaitServers keeps the faults of the database's servers in order on a slow machine: such a step waits for those that were due before.
func (f *faults) awaitServers(step scenario.Step, before time.Duration) {
	for i, other := range f.Faults {
		if step.Kind.OfServers() && other.Kind.OfServers() && other.At < before {
			<-f.broken[i]
		}
	}
}

// fail records a failed step. A node that does not stop, or a command that fails, is a violation unless another fault is active.
func (f *faults) fail(step scenario.Step, err error) {
	f.Say("%v: %s: %v", f.since(), step.Fault, err)
	ends := func(s scenario.Step) time.Duration {
		if s.For == 0 {
			return f.Lasts
		}
		return s.At + s.For
	}
	for _, other := range f.Faults {
		if other.Kind.OfServers() && !other.Kind.GoesBack() {
			continue // it hinders nobody
		}
		if other.String() != step.String() && other.At < ends(step) && step.At < ends(other) {
			return
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.failed = append(f.failed, history.Remnant{Where: "operator", Rule: ordered, What: fmt.Sprintf("%s: %v", step.Fault, err)})
}

func (f *faults) note(i int, seen history.Fault) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.seen[i] = seen
}

// partitioned reports whether two sites with nodes have been cut off from each other at any time since then.
func (r *runner) partitioned(since time.Time) bool {
	f := r.faults.Load()
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.seen, func(seen history.Fault) bool {
		kind, ofDatabase := scenario.Kind(seen.Kind), slices.Contains(strings.Split(strings.Join(seen.On, "→"), "→"), scenario.Database)
		return (kind == scenario.Cut || kind == scenario.Flap) && !ofDatabase && (seen.To.IsZero() || seen.To.After(since))
	})
}

// where returns a fault's targets for the history.
func where(f scenario.Fault) []string {
	if f.OneWay {
		return []string{f.On[0] + "→" + f.On[1]}
	}
	return f.On
}

// find resolves roles, such as a room's focus, to nodes.
func (f *faults) find(ctx context.Context, on []string) (found []string, err error) {
	for _, target := range on {
		part, room := scenario.PartOf(target)
		if part == "" {
			found = append(found, target)
			continue
		}
		focus, err := f.focus(ctx, room)
		if err != nil {
			return nil, err
		}
		if part == scenario.Neighbour {
			if focus, err = neighbour(f.system.Sites(), focus, f.breaker.Out); err != nil {
				return nil, err
			}
		}
		found = append(found, focus)
	}
	return found, nil
}

var errNoNeighbour = errors.New("it is the only node of its site")

// neighbour returns another node of the same site, preferably a running one.
func neighbour(sites []system.Site, of string, out func(string) bool) (string, error) {
	var others []string
	for _, s := range sites {
		if !slices.ContainsFunc(s.Nodes, func(n system.Node) bool { return n.Name == of }) {
			continue
		}
		for _, n := range s.Nodes {
			if n.Name != of && !out(n.Name) {
				return n.Name, nil
			} else if n.Name != of {
				others = append(others, n.Name)
			}
		}
	}
	if others == nil {
		return "", fmt.Errorf("neighbour of %s: %w", of, errNoNeighbour)
	}
	return others[0], nil
}

// failoverTime is how long the run waits for a database that is being promoted or restored.
const failoverTime = 30 * time.Second

// focus is the node that hosts a room's main conference now, as the database has it.
func (r *runner) focus(ctx context.Context, room string) (node string, err error) {
	if r.system.Store() == nil {
		return r.mixer(room), nil
	}
	for began := time.Now(); ; sleep(ctx, 200*time.Millisecond) {
		err = r.system.Store().QueryRowContext(ctx, `SELECT node FROM conference WHERE room_name = $1 AND kind = 'main'
			ORDER BY ended_at = 0 DESC, epoch DESC LIMIT 1`, r.in(room)).Scan(&node)
		if err == nil || ctx.Err() != nil || time.Since(began) > failoverTime {
			break
		}
	}
	if err != nil {
		return "", fmt.Errorf("find the focus of room %s: %w", room, err)
	}
	return node, nil
}
