package users

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/chaos/traffic"
)

// Options connect the users to a run.
type Options struct {
	System system.System
	Crowd  *crowd.Crowd
	// Name precedes those of customers, accounts and rooms. Serial makes user names and numbers unique.
	Name   string
	Serial int64
	// Provision sends requests in their order, and Import imports rows of a kind.
	Provision func(ctx context.Context, requests ...admin.Request) error
	Import    func(ctx context.Context, kind string, rows [][]string) error
	// Location is that of all phones but bulk gateways, or "" if each is at its node's site.
	Location string
	// Standby has the site whose nodes a phone tries after those of its own.
	Standby map[string]string
	// Out reports whether a node takes no calls.
	Out func(node string) bool
	// Partitioned reports whether sites have been cut off from each other since a time.
	Partitioned func(since time.Time) bool
	// OnStep is called as a step begins, with the nodes of its episode's parties. It must not block.
	OnStep func(verb model.Verb, nodes []string)
	Log    hclog.Logger
}

// Player is the endpoints of a plan.
type Player struct {
	Options
	directory
	plan      traffic.Plan
	endpoints map[string]model.Endpoint
	phones    map[string]*phone
	slots     map[string]chan string // the free ones of each customer, longest unused first
	hasKeys   bool                   // see setKeys
	began     time.Time
	push      pushGateways
	open      context.Context // ends with Close
	close     context.CancelFunc
	working   sync.WaitGroup

	mu       sync.Mutex
	busy     map[string]bool // endpoints
	episodes []*history.Episode
	prices   []history.Price
}

// Open provisions the users, and registers their phones. The player must be closed.
func Open(ctx context.Context, plan traffic.Plan, o Options) (*Player, error) {
	p := &Player{Options: o, directory: newDirectory(plan, o), plan: plan, endpoints: traffic.ByName(plan.Endpoints),
		phones: map[string]*phone{}, slots: map[string]chan string{}, busy: map[string]bool{}}
	p.open, p.close = context.WithCancel(context.WithoutCancel(ctx))
	for _, customer := range plan.Customers() {
		p.slots[customer] = make(chan string, parkSlots)
		for n := range parkSlots {
			p.slots[customer] <- slot(n)
		}
	}
	for _, e := range plan.Endpoints {
		k := newPhone(p, e)
		if err := k.open(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("open the phone of %s: %w", e.Name, err), p.Close())
		}
		p.phones[e.Name] = k
	}
	if err := p.push.open(ctx, p); err != nil {
		return nil, errors.Join(fmt.Errorf("set up the push gateways: %w", err), p.Close())
	}
	if err := p.provision(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("provision the users: %w", err), p.Close())
	}
	if err := inParallel(plan.Endpoints, func(e model.Endpoint) error { return p.phones[e.Name].signIn(ctx) }); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// Start plays the plan, whose times count from began. The parties of an episode that is not certain hang up after lasts.
func (p *Player) Start(ctx context.Context, began time.Time, lasts time.Duration) {
	p.began = began
	ctx, cancel := context.WithCancel(ctx)
	day, end := context.WithDeadline(ctx, began.Add(lasts))
	context.AfterFunc(p.open, func() { end(); cancel() })
	p.working.Go(func() { p.changePrices(day) })
	p.working.Go(func() {
		for i, e := range p.plan.Episodes {
			if !sleep(ctx, time.Until(began.Add(e.At))) {
				return
			}
			within := day
			if e.Certain {
				within = ctx
			}
			p.working.Go(func() { p.play(within, i+1, e) })
		}
	})
}

// lateness is how long an episode waits for parties that an earlier one still has. Then it is left out.
const lateness = 6 * time.Second

func (p *Player) play(ctx context.Context, nth int, plan model.Episode) {
	parties := slices.DeleteFunc(plan.Parties(), func(name string) bool { return p.endpoints[name].Bulk })
	for giveUp := time.Now().Add(lateness); !p.reserve(parties); {
		if !sleep(ctx, 200*time.Millisecond) || time.Now().After(giveUp) {
			return
		}
	}
	defer p.release(parties)
	stale := func(s model.Step) bool { return s.Verb == model.LetsRing && p.phones[s.Actor].mailboxUnknown }
	if ctx.Err() != nil || slices.ContainsFunc(plan.Steps, stale) {
		return
	}
	if err := p.resetKeys(ctx, parties); err != nil {
		p.Log.Info("an episode is left out, because a key cannot be turned off", "episode", nth, "error", err)
		return
	}
	e := newEpisode(p, nth, plan)
	p.mu.Lock()
	p.episodes = append(p.episodes, e.seen)
	p.mu.Unlock()
	e.play(ctx)
	if len(parties) > 0 {
		sleep(ctx, model.Dwell) // for the lamps
	}
}

func (p *Player) reserve(parties []string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.ContainsFunc(parties, func(name string) bool { return p.busy[name] }) {
		return false
	}
	for _, name := range parties {
		p.busy[name] = true
	}
	return true
}

func (p *Player) release(parties []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range parties {
		delete(p.busy, name)
	}
}

// Wait returns the episodes when all are over, in the order in which they began.
func (p *Player) Wait() (all []history.Episode) {
	p.working.Wait()
	for _, e := range p.episodes {
		if len(e.Steps) > 0 {
			all = append(all, *e)
		}
	}
	return all
}

// Seen ends the subscriptions, and returns the history.
func (p *Player) Seen(ctx context.Context) *history.Users {
	seen := &history.Users{Endpoints: p.endpoints, Episodes: p.Wait()}
	var ending sync.WaitGroup
	for _, k := range p.phones {
		ending.Go(func() { k.unsubscribe(ctx) })
	}
	ending.Wait()
	for _, e := range p.plan.Endpoints {
		seen.Lamps = append(seen.Lamps, p.phones[e.Name].pastLamps...)
	}
	seen.Prices = p.prices
	return seen
}

// Close stops the episodes, and closes the phones.
func (p *Player) Close() (err error) {
	p.close()
	p.working.Wait()
	err = p.push.close()
	for _, k := range p.phones {
		err = errors.Join(err, k.device.Close())
	}
	return err
}

// retry repeats a request until it succeeds or ctx ends.
func retry(ctx context.Context, request func() error) error {
	for {
		if err := request(); err == nil || !sleep(ctx, time.Second) {
			return err
		}
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
