package push

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	scanInterval = 10 * time.Second
	// roundTime keeps a slow gateway from delaying the reminders of others beyond their use.
	roundTime = 30 * time.Second
	// refreshesAtOnce is for each gateway.
	refreshesAtOnce = 64
	// customerRefreshes bounds a customer's part of a round.
	customerRefreshes = 2000
)

// reminders are the times before its expiry at which an app is asked to refresh its binding. There are several, because a phone may be
// off, and iOS drops many pushes that show nothing. RFC 8599 section 5.5 recommends at least 120 s.
var reminders = []time.Duration{24 * time.Hour, 4 * time.Hour, 15 * time.Minute, 3 * time.Minute, time.Minute}

// isDue reports whether a reminder falls into a period, and into the last third of the binding's life.
func isDue(b *registrar.Binding, from, to time.Time) bool {
	return to.Before(b.Until) && slices.ContainsFunc(reminders, func(lead time.Duration) bool {
		at := b.Until.Add(-lead)
		return at.After(from) && !at.After(to) && 3*lead <= b.Until.Sub(b.Changed)
	})
}

// Refresher wakes the apps of a site before their bindings expire.
type Refresher struct {
	Config
	// Leads reports whether this node does that for its site.
	Leads func() bool
}

// Run works until ctx is done.
func (r Refresher) Run(ctx context.Context) error {
	last := r.Clock.Now()
	for range pacing.Ticks(ctx, pacing.Aligned(r.Clock), scanInterval) {
		now := r.Clock.Now()
		if len(r.Gateways.current()) > 0 && r.Leads() {
			r.remind(ctx, last, now)
		}
		last = now
	}
	return nil
}

func (r Refresher) remind(ctx context.Context, from, to time.Time) {
	ctx, cancel := context.WithTimeout(ctx, roundTime)
	defer cancel()
	var gateways sync.WaitGroup
	for _, apps := range r.due(ctx, from, to) {
		gateways.Go(func() {
			var requests errgroup.Group
			requests.SetLimit(refreshesAtOnce)
			for _, b := range apps {
				if ctx.Err() == nil {
					requests.Go(func() error { return r.Gateways.send(ctx, *b.Push, typeRefresh, b.Until.Sub(to), Call{}) })
				}
			}
			_ = requests.Wait() // Gateways reports failures, and the next reminder is the retry
		})
	}
	gateways.Wait()
}

// due leaves out the apps that have moved to another site, or whose user has changed its password.
func (r Refresher) due(ctx context.Context, from, to time.Time) map[store.PushGatewayID][]registrar.Binding {
	apps := r.Registrar.Bindings.Apps(func(b *registrar.Binding) bool { return isDue(b, from, to) })
	rand.Shuffle(len(apps), func(i, j int) { apps[i], apps[j] = apps[j], apps[i] }) // a round that is cut short omits others next time
	users, counts := map[string]store.SIPUser{}, map[store.CustomerID]int{}
	for _, b := range apps {
		user, customer := r.Users.User(directory.Local(ctx), b.User)
		counts[customer]++
		if customer != "" && counts[customer] <= customerRefreshes {
			users[b.User] = user
		}
	}
	phones := r.Registrar.Phones(ctx, slices.Collect(maps.Values(users)))
	due := map[store.PushGatewayID][]registrar.Binding{}
	for _, b := range apps {
		isLatest := slices.ContainsFunc(phones[b.User], func(o registrar.Binding) bool { return o.SamePhone(&b) && o.Changed.Equal(b.Changed) })
		if gateway, found := r.Gateways.of(*b.Push); found && isLatest {
			due[gateway.ID] = append(due[gateway.ID], b)
		}
	}
	return due
}
