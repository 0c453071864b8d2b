package run

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/chaos/traffic"
	"github.com/conclave-voice/conclave/chaos/users"
	"github.com/conclave-voice/conclave/testenv/cpu"
)

// Options configure a run.
type Options struct {
	// Start returns the system with its nodes ready. Run closes it.
	Start func(context.Context) (system.System, error)
	Seed  uint64                           // for callers' nodes and stay lengths
	Say   func(format string, args ...any) // prints progress
	Log   hclog.Logger
}

// runner is a run in progress.
type runner struct {
	scenario.Scenario
	Options
	system  system.System
	breaker *system.Breaker
	crowd   *crowd.Crowd
	users   *users.Player // nil if the scenario has neither users nor an office
	aims    aims
	faults  atomic.Pointer[faults] // nil until they begin
	fixtures
	began    time.Time // when all callers had joined
	seen     history.Run
	database *databaseWatch // nil: the database does not go back in time
	sights   sights         // nil: the nodes' clocks are right
}

// Run runs a scenario and returns its history, which package check judges. An error means that the harness failed or ctx ended, and comes
// with the history so far.
func Run(ctx context.Context, s scenario.Scenario, o Options) (seen history.Run, err error) {
	r := &runner{Scenario: s, Options: o, aims: aims{waiting: map[*scenario.Step]chan struct{}{}}}
	r.seen = history.Run{Scenario: s.Name, Text: s.String(), Seed: o.Seed, Began: time.Now(), ServiceAddresses: s.ServiceAddresses,
		Standby: s.Standby()}
	ownBefore, childrenBefore := cpu.Used()
	defer func() { // after the system is closed, because a process counts only when it has ended
		own, children := cpu.Used()
		seen.Machine.Harness, seen.Machine.Children = own-ownBefore, children-childrenBefore
	}()
	o.Say("preparing: sites %d, nodes %d", len(s.Sites), len(s.Nodes()))
	if r.system, err = o.Start(ctx); err != nil {
		return r.seen, fmt.Errorf("start the system: %w", err)
	}
	defer func() { err = errors.Join(err, r.system.Close()) }()
	var locations []string
	if s.HasPublic() {
		locations = []string{scenario.Public}
	}
	r.breaker = system.NewBreaker(r.system, s.WAN, o.Log, locations...)
	for _, site := range r.system.Sites() {
		known := history.Site{Name: site.Name}
		for _, n := range site.Nodes {
			known.Nodes = append(known.Nodes, n.Name)
		}
		r.seen.Sites = append(r.seen.Sites, known)
	}
	o.Say("provisioning: rooms %d", len(s.AllRooms()))
	if err := r.provision(ctx); err != nil {
		return r.seen, err
	}
	if r.crowd, err = crowd.New(crowd.Options{Phone: r.system.Phone, Log: o.Log}); err != nil {
		return r.seen, fmt.Errorf("create callers: %w", err)
	}
	defer func() { err = errors.Join(err, r.crowd.Close()) }()
	if plan := traffic.Generate(s, o.Seed); len(plan.Endpoints) > 0 {
		o.Say("provisioning: endpoints %d, episodes %d", len(plan.Endpoints), len(plan.Episodes))
		if r.users, err = r.openPlayer(ctx, plan); err != nil {
			return r.seen, err
		}
		defer func() { err = errors.Join(err, r.users.Close()) }()
	}
	err = r.live(ctx)
	r.seen.Ended = time.Now()
	r.seen.Calls = r.crowd.Calls()
	for _, c := range r.seen.Calls {
		for i, address := range c.MovedTo {
			c.MovedTo[i] = system.NodeAt(r.system.Sites(), address)
		}
	}
	if r.system.Store() == nil {
		return r.seen, err
	}
	return r.seen, errors.Join(err, r.readBooks(context.WithoutCancel(ctx)))
}

// live runs from the first call until the system is idle.
func (r *runner) live(ctx context.Context) error {
	looking := r.watch(ctx)
	defer looking.end(&r.seen)
	r.database = r.watchDatabase(ctx)
	defer r.database.end()
	callers := r.enter(ctx)
	defer callers.leave()
	if err := callers.allIn(ctx); err != nil {
		return err
	}
	r.began = time.Now()
	r.seen.Started = r.began
	recordings := r.watchRecordings(ctx)
	defer recordings.halt()
	close(callers.there)
	if callers.places > 0 {
		r.Say("all callers are in: %d", callers.places)
	}
	talk := r.talk
	if r.HasLoad() {
		talk = r.talkUnderLoad
	}
	err := talk(ctx, callers)
	if ctx.Err() != nil {
		return errors.Join(context.Cause(ctx), err)
	}
	if err != nil {
		return err
	}
	if r.system.Store() != nil {
		r.database.awaitReplay(ctx)
		r.awaitRest(ctx)
		if r.users != nil {
			r.seen.Users = r.users.Seen(ctx)
		}
		r.database.readStrayWrites(ctx)
		return recordings.play(ctx)
	}
	return nil
}

// talk plays the faults while the callers talk, and then has them hang up.
func (r *runner) talk(ctx context.Context, callers *callers) error {
	if r.users != nil {
		r.users.Start(ctx, r.began, r.Lasts)
		defer r.users.Wait()
	}
	faults := r.startFaults(ctx)
	var administering sync.WaitGroup
	defer administering.Wait()
	administering.Go(func() { r.database.administer(ctx) })
	r.seen.Payments = r.payWhileTalking(ctx, callers.choose)
	err := faults.end()
	r.Say("all faults have ended; the callers hang up")
	callers.leave()
	return err
}

// talkUnderLoad is talk beside the scenario's load, and waits for the load's usage records.
func (r *runner) talkUnderLoad(ctx context.Context, callers *callers) (err error) {
	offline := watchOffline(ctx, r.system, r.nodes())
	defer offline.halt()
	plan := traffic.Load(r.Scenario, r.Seed, r.loadNumber)
	load, err := r.openPlayer(ctx, plan)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, load.Close()) }()
	load.Start(ctx, time.Now(), r.Lasts)
	if err := r.talk(ctx, callers); err != nil || ctx.Err() != nil {
		return err
	}
	r.seen.Load = &history.Load{Calls: loadCalls(plan, load.Wait())}
	r.awaitStored(ctx, r.seen.Load.Calls)
	offline.end(ctx, r.seen.Load)
	return nil
}

func (r *runner) nodes() (names []string) {
	for _, s := range r.seen.Sites {
		names = append(names, s.Nodes...)
	}
	return names
}

// sleep waits for d, or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// since returns the elapsed scenario time.
func (r *runner) since() time.Duration { return time.Since(r.began).Round(100 * time.Millisecond) }
