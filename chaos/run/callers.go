package run

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// callers are the seats of all rooms, with their occupants.
type callers struct {
	*runner
	places int
	pace   pace
	stop   context.CancelFunc // no further calls
	over   context.Context    // ends with stop
	ended  sync.WaitGroup
	first  sync.WaitGroup // until each place had its first caller, but for rooms whose callers come later
	in     atomic.Int64   // places whose first caller got in
	there  chan struct{}  // closed when all are in
}

// enter has callers come, and others in the place of those who go.
func (r *runner) enter(ctx context.Context) *callers {
	c := &callers{runner: r, pace: pace{every: time.Duration(float64(time.Second) / r.Pace)}, there: make(chan struct{})}
	c.over, c.stop = context.WithCancel(ctx)
	places := 0
	for _, room := range r.rooms {
		if room.Private > 0 {
			c.ended.Go(func() { c.talkInPrivate(room) })
		}
		if room.Split > 0 {
			c.ended.Go(func() { c.split(room) })
		}
		before := places
		for _, party := range room.Callers {
			for range party.Count {
				places++
				random := rand.New(rand.NewPCG(r.Seed, uint64(places)))
				nth := places - before
				if room.From > 0 {
					c.ended.Go(func() {
						c.at(room.From)
						c.occupy(room, party, nth, random, func() {})
					})
					continue
				}
				c.places++
				c.first.Add(1)
				c.ended.Go(func() { c.occupy(room, party, nth, random, sync.OnceFunc(c.first.Done)) })
			}
		}
	}
	return c
}

// entering is how long all first callers may take beyond their pace.
const entering = 40 * time.Second

// allIn waits until every place had its first caller. Before anything is broken all must get
// in: else the run would show nothing.
func (c *callers) allIn(ctx context.Context) error {
	if c.places == 0 {
		return nil
	}
	within := entering + time.Duration(float64(c.places)/c.Pace*float64(time.Second))
	c.Say("callers are joining: %d", c.places)
	had := make(chan struct{})
	go func() { c.first.Wait(); close(had) }() // which leave ends at the latest
	select {
	case <-had:
	case <-time.After(within):
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if in := int(c.in.Load()); in < c.places {
		return fmt.Errorf("of %d callers %d got in within %v, though nothing was broken: see the nodes' logs, or let fewer call at once (pace)", c.places, in, within.Round(time.Second))
	}
	return nil
}

// leave has all callers hang up, and waits for it.
func (c *callers) leave() {
	c.stop()
	c.ended.Wait()
}

// redial is how long a caller waits before it tries again, when it could not get in.
const redial = time.Second

// at waits until a time of the run, or until all is over.
func (c *callers) at(when time.Duration) {
	select {
	case <-c.there:
		sleep(c.over, when-c.since())
	case <-c.over.Done():
	}
}

// occupy has the nth place in a room taken by one caller after another, until all is over. It calls had
// when the first one is in, and at the end.
func (c *callers) occupy(room room, party scenario.Party, nth int, random *rand.Rand, had func()) {
	defer had()
	for isFirst := true; c.pace.wait(c.over); {
		node := c.chooseFor(party.Access.Via, party.Site, random)
		call, err := c.crowd.Call(c.over, crowd.Seat{
			Site: party.Access.Location(party.Site), Endpoint: party.Access.Via, Node: node.Name, Target: node.Target(party.Access.Via),
			Number: room.number, Code: room.code(party.Role), Room: room.Name, Role: party.Role, Video: room.Video,
		})
		if err != nil {
			c.Log.Info("a caller failed to join", "room", room.Name, "node", node.Name, "error", err)
			sleep(c.over, redial)
			continue
		}
		if isFirst {
			c.in.Add(1)
			had()
			isFirst = false
			c.ended.Go(func() { c.makePauses(room, nth, call) })
			if room.takers != nil && room.Split > 0 {
				room.takers <- placeTaker{call, room.Places[nth-1]}
			}
		}
		stay := c.Lasts + time.Hour
		if room.Longest > 0 {
			stay = room.Shortest + time.Duration(random.Int64N(int64(room.Longest-room.Shortest)+1))
		}
		if party.Role != history.Listener {
			select {
			case room.couple <- call:
			default: // there are two
			}
		}
		if room.Mute > 0 {
			c.ended.Go(func() {
				c.at(room.Mute)
				call.Mute()
			})
		}
		select {
		case <-time.After(stay):
		case <-call.Ended(): // not by us: it calls again, as people do
		case <-c.over.Done():
		}
		call.HangUp()
		if room.Grace > 0 {
			return // it was let go, and there is nobody to wait for
		}
	}
}

// makePauses has the nth caller of a room mute and hold as the scenario says. If its node does not take a hold, the
// caller is heard when it should not be, or the other way round, and the run fails by that.
func (c *callers) makePauses(room room, nth int, call *crowd.Caller) {
	for _, p := range room.Pauses {
		if p.Caller != nth {
			continue
		}
		c.at(p.At)
		if c.over.Err() != nil {
			return
		}
		err := call.Pause(c.over, p.Hold)
		c.at(p.At + p.For)
		if err = errors.Join(err, call.Resume(c.over)); err != nil {
			c.Log.Error("a caller failed to hold or resume its call", "call", call.ID(), "error", err)
		}
	}
}

// talkInPrivate has the first two callers of a room hear one another alone, as an operator does.
func (c *callers) talkInPrivate(room room) {
	c.at(room.Private)
	var two [2]*crowd.Caller
	for i := range two {
		select {
		case two[i] = <-room.couple:
		case <-c.over.Done():
			return
		}
	}
	by := c.choose(room.Home, rand.New(rand.NewPCG(c.Seed, 0))).Name
	talk := func() error {
		return c.system.API(by).TalkInPrivate(c.over, c.runner.in(room.Name), two[0].Number(), two[1].Number())
	}
	if err := lab.Retry(c.over, talk); err != nil {
		c.Log.Error("two callers failed to start a private conversation", "room", room.Name, "error", err)
		return
	}
	crowd.TalkInPrivate(two[0], two[1], time.Now())
}

// pace has calls begin one after the other.
type pace struct {
	every time.Duration
	mu    sync.Mutex
	next  time.Time
}

// wait waits for a turn; false: ctx has ended.
func (p *pace) wait(ctx context.Context) bool {
	p.mu.Lock()
	turn := p.next
	if now := time.Now(); turn.Before(now) {
		turn = now
	}
	p.next = turn.Add(p.every)
	p.mu.Unlock()
	sleep(ctx, time.Until(turn))
	return ctx.Err() == nil
}

// choose is a node of a site that takes calls, as a carrier chooses who asks them all the
// time; any, if none does.
func (c *callers) choose(site string, random *rand.Rand) system.Node {
	return c.chooseFor(endpoint.UDP, site, random)
}

// chooseFor chooses among the nodes that an endpoint of a kind can reach.
func (c *callers) chooseFor(kind endpoint.Kind, site string, random *rand.Rand) system.Node {
	var in, all []system.Node
	for _, s := range c.system.Sites() {
		if s.Name != site {
			continue
		}
		for _, n := range s.Reachable(kind) {
			all = append(all, n)
			if !c.breaker.Out(n.Name) {
				in = append(in, n)
			}
		}
	}
	if len(in) == 0 {
		in = all
	}
	return in[random.IntN(len(in))]
}
