package webhook

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Store has the events. See store.Webhooks for the contracts.
type Store interface {
	ClaimEvents(ctx context.Context, now, until time.Time, busy []store.Lane, most int) ([]store.DueEvent, error)
	EndAttempt(ctx context.Context, a store.Attempt) error
	ForgetEvents(ctx context.Context, t time.Time) (int, error)
}

const (
	// pollInterval is how often a node looks for events.
	pollInterval = 2 * time.Second
	// atOnce limits a node's concurrent requests, and atOnceEach those of a customer to one destination, so that a slow one does not block
	// others.
	atOnce, atOnceEach = 64, 4
	// No events are claimed for a customer with customerShare requests under way. One claim adds at most one for each
	// of its webhooks, so a customer stays below a third of atOnce.
	customerShare = 12
	// storeTime is the timeout of each query.
	storeTime = 10 * time.Second
	// lease is how long a claim on an event lasts: longer than sending it and recording the result.
	lease = requestTime + 2*storeTime + 10*time.Second
	// keep is the retention of an event's outcome.
	keep        = 30 * 24 * time.Hour
	forgetEvery = time.Hour
)

// pauses are the retry delays that Standard Webhooks recommends; up to a tenth is added. After the last, about three days in, the event is
// abandoned.
var pauses = []time.Duration{5 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour, 5 * time.Hour, 10 * time.Hour,
	14 * time.Hour, 20 * time.Hour, 24 * time.Hour}

// Stats counts since the start.
type Stats struct{ Delivered, Failed, GivenUp int64 }

// Deliverer sends events that are due. Any number of them may run on one store.
type Deliverer struct {
	store  Store
	client *http.Client
	clock  clockwork.Clock
	logger hclog.Logger

	mu    sync.Mutex
	busy  map[store.Lane]int // requests under way
	ended chan struct{}      // a request has ended since the last poll, or there are new events

	delivered, failed, givenUp atomic.Int64
}

// New makes a Deliverer; Run runs it.
func New(s Store, r Reach, clock clockwork.Clock, logger hclog.Logger) *Deliverer {
	return &Deliverer{store: s, client: newClient(r, 1), clock: clock, logger: logger,
		busy: map[store.Lane]int{}, ended: make(chan struct{}, 1)}
}

// Stats returns the counters.
func (d *Deliverer) Stats() Stats {
	return Stats{Delivered: d.delivered.Load(), Failed: d.failed.Load(), GivenUp: d.givenUp.Load()}
}

// Run delivers events until ctx is done. Requests in flight are then aborted, and left to other nodes.
func (d *Deliverer) Run(ctx context.Context) error {
	defer d.client.CloseIdleConnections()
	var sending sync.WaitGroup
	defer sending.Wait()
	ticker := pacing.Aligned(d.clock).NewTicker(pollInterval)
	defer ticker.Stop()
	var forgotten time.Time
	for {
		for d.take(ctx, &sending) {
		}
		if now := d.clock.Now(); now.Sub(forgotten) >= forgetEvery {
			forgotten = now
			d.forget(ctx, now.Add(-keep))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.Chan():
		case <-d.ended:
		}
	}
}

// take claims an event in each idle lane, and starts sending them. It reports whether there may be more.
func (d *Deliverer) take(ctx context.Context, sending *sync.WaitGroup) bool {
	busy, free := d.load()
	if free == 0 || ctx.Err() != nil {
		return false
	}
	asking, cancel := context.WithTimeout(ctx, storeTime)
	defer cancel()
	now := d.clock.Now()
	due, err := d.store.ClaimEvents(asking, now, now.Add(lease), busy, free)
	if err != nil {
		d.logger.Debug("claiming webhook events from the database failed", "error", err)
		return false
	}
	for _, e := range due {
		lane := store.Lane{CustomerID: e.CustomerID, Destination: e.Destination}
		d.begin(lane)
		sending.Go(func() {
			defer d.end(lane)
			d.deliver(ctx, e)
		})
	}
	return len(due) > 0
}

// load returns the busy lanes and the number of free request slots.
func (d *Deliverer) load() (busy []store.Lane, free int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	free = atOnce
	byCustomer := map[store.CustomerID]int{}
	for lane, n := range d.busy {
		free -= n
		byCustomer[lane.CustomerID] += n
		if n >= atOnceEach {
			busy = append(busy, lane)
		}
	}
	for customer, n := range byCustomer {
		if n >= customerShare {
			busy = append(busy, store.Lane{CustomerID: customer})
		}
	}
	return busy, free
}

func (d *Deliverer) begin(lane store.Lane) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.busy[lane]++
}

func (d *Deliverer) end(lane store.Lane) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.busy[lane]--
	if d.busy[lane] == 0 {
		delete(d.busy, lane)
	}
	d.look()
}

// look makes Run poll for events now.
func (d *Deliverer) look() {
	pacing.Wake(d.ended)
}

// deliver sends an event, and records how it went.
func (d *Deliverer) deliver(ctx context.Context, e store.DueEvent) {
	err := contain.Do("webhook", d.logger, func() error { return d.send(ctx, e) })
	a := store.Attempt{Event: e.ID, Number: e.Attempts, At: d.clock.Now()}
	line := []any{"event", e.ID, "type", e.Type, "webhook", e.WebhookID, "destination", e.Destination, "attempt", e.Attempts}
	switch {
	case err == nil:
		d.delivered.Add(1)
		d.logger.Debug("webhook event delivered", line...)
	case ctx.Err() != nil:
		a.Error, a.Next = "the sending node was stopped", a.At
	case e.Attempts > len(pauses) || errors.Is(err, errGone):
		d.givenUp.Add(1)
		a.Error = err.Error()
		d.logger.Error("webhook delivery failed permanently: the receiver rejects the event or the retries are used up",
			append(line, "error", err)...)
	default:
		d.failed.Add(1)
		pause := pauses[e.Attempts-1]
		a.Error, a.Next = err.Error(), a.At.Add(pause+rand.N(pause/10))
		d.logger.Debug("webhook delivery failed, will retry", append(line, "error", err, "next", a.Next)...)
	}
	telling, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTime)
	defer cancel()
	if err := d.store.EndAttempt(telling, a); err != nil {
		d.logger.Warn("recording a webhook delivery failed; the event will be sent again", append(line, "error", err)...)
	}
}

// forget removes events that ended long ago.
func (d *Deliverer) forget(ctx context.Context, before time.Time) {
	for ctx.Err() == nil {
		asking, cancel := context.WithTimeout(ctx, storeTime)
		n, err := d.store.ForgetEvents(asking, before)
		cancel()
		if err != nil {
			d.logger.Debug("deleting old webhook events failed", "error", err)
		}
		if n == 0 {
			return
		}
	}
}
