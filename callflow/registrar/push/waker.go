package push

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// WakeTime is how long an app may take to register. It is below the usual ring time, so that a phone which is off counts as unreachable.
	WakeTime = 15 * time.Second
	// ResponseTime is how long an app that gets no push may take to ring. It allows for two lost INVITEs.
	ResponseTime = 3 * time.Second
	// ReturnTime is how long an app that is awake may take to register again, after it has lost its flow.
	ReturnTime     = 10 * time.Second
	lookupInterval = 200 * time.Millisecond
	// maxWaits of a node, and a customer's share, which is enough for the largest ring group.
	maxWaits, customerWaits = 4000, 500
	// pushInterval limits a customer's pushes after a burst, because all customers share a gateway.
	pushInterval = 20 * time.Millisecond
)

var (
	errAsleep = errors.New("the app has not registered in time")
	errRate   = errors.New("the customer has exceeded its rate of pushes")
)

// Users finds SIP users; a directory.Directory.
type Users interface {
	User(ctx context.Context, name string) (store.SIPUser, store.CustomerID)
}

// Config is what a Waker and a Refresher depend on.
type Config struct {
	Gateways  *Gateways
	Registrar *registrar.Service
	Users     Users
	Clock     clockwork.Clock
}

// Waker wakes apps for calls. Any goroutine may use it.
type Waker struct {
	config Config
	places *quota.Pool[store.CustomerID]
	rate   *quota.RateLimiter[store.CustomerID]
	added  chan struct{} // of size 1

	mu    sync.Mutex
	waits map[*wait]bool
}

type wait struct {
	user     store.SIPUser
	customer store.CustomerID
	app      registrar.Binding
	woken    chan registrar.Binding // of size 1
}

// NewWaker returns a waker. Call Run.
func NewWaker(c Config) *Waker {
	return &Waker{
		config: c, added: make(chan struct{}, 1), waits: map[*wait]bool{},
		places: quota.NewPool[store.CustomerID](maxWaits, customerWaits),
		rate:   quota.NewRateLimiter[store.CustomerID](pushInterval, customerWaits),
	}
}

// Wake pushes to an app, and returns the binding of its next REGISTER. unreachable is closed once its present flow has failed.
func (w *Waker) Wake(ctx context.Context, app registrar.Binding, c Call, unreachable <-chan struct{}) (registrar.Binding, error) {
	waiting, remove, err := w.add(ctx, app)
	if err != nil {
		return app, err
	}
	defer remove()
	if !w.rate.Allow(waiting.customer, w.config.Clock.Now()) {
		return app, errRate
	}
	timeout := w.config.Clock.NewTimer(WakeTime)
	defer timeout.Stop()

	var request sync.WaitGroup // the app may be faster than its gateway's response
	defer request.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sent := make(chan error, 1)
	request.Go(func() { sent <- w.config.Gateways.send(ctx, *app.Push, typeCall, WakeTime, c) })
	var hopeless <-chan struct{}
	for {
		select {
		case woken := <-waiting.woken:
			return woken, nil
		case err = <-sent:
			if err != nil && !errors.Is(err, context.DeadlineExceeded) { // a slow gateway may push all the same
				hopeless = unreachable
			}
			if IsRefusal(err) {
				timeout.Reset(ResponseTime)
			}
		case <-hopeless:
			return app, w.giveUp(app, err)
		case <-timeout.Chan():
			return app, w.giveUp(app, cmp.Or(err, errAsleep))
		case <-ctx.Done():
			return app, ctx.Err()
		}
	}
}

// AwaitReturn is Wake for an app that has just been woken. It gets no second push, for which iOS would have it show a second call.
func (w *Waker) AwaitReturn(ctx context.Context, app registrar.Binding) (registrar.Binding, error) {
	waiting, remove, err := w.add(ctx, app)
	if err != nil {
		return app, err
	}
	defer remove()
	timeout := w.config.Clock.NewTimer(ReturnTime)
	defer timeout.Stop()
	select {
	case woken := <-waiting.woken:
		return woken, nil
	case <-timeout.Chan():
		return app, errAsleep
	case <-ctx.Done():
		return app, ctx.Err()
	}
}

// IsRefusal reports whether an error of Wake says that the gateway does not push to the app.
func IsRefusal(err error) bool { return errors.Is(err, errGone) || errors.Is(err, errRefused) }

// giveUp removes an app whose token is no longer valid, and returns why.
func (w *Waker) giveUp(app registrar.Binding, why error) error {
	if errors.Is(why, errGone) {
		w.config.Registrar.Bindings.RemoveApp(app, w.config.Clock.Now())
	}
	return why
}

// add begins to look for an app's next REGISTER.
func (w *Waker) add(ctx context.Context, app registrar.Binding) (_ *wait, remove func(), _ error) {
	user, customer := w.config.Users.User(directory.Local(ctx), app.User)
	release, err := w.places.Take(customer, 1)
	if err != nil {
		return nil, nil, fmt.Errorf("too many apps are being woken: %w", err)
	}
	waiting := &wait{user, customer, app, make(chan registrar.Binding, 1)}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waits[waiting] = true
	pacing.Wake(w.added)
	return waiting, func() {
		defer release()
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.waits, waiting)
	}, nil
}

// Run looks up the users of all waits together, until ctx is done.
func (w *Waker) Run(ctx context.Context) error {
	for {
		select {
		case <-w.added:
		case <-ctx.Done():
			return nil
		}
		for range pacing.Ticks(ctx, w.config.Clock, lookupInterval) {
			if !w.lookUp(ctx) {
				break
			}
		}
	}
}

// lookUp reports whether anybody has waited.
func (w *Waker) lookUp(ctx context.Context) bool {
	w.mu.Lock()
	waits := slices.Collect(maps.Keys(w.waits))
	w.mu.Unlock()
	users := map[string]store.SIPUser{}
	for _, waiting := range waits {
		users[waiting.app.User] = waiting.user
	}
	phones := w.config.Registrar.Phones(ctx, slices.Collect(maps.Values(users)))
	for _, waiting := range waits {
		for _, b := range phones[waiting.app.User] {
			if b.SamePhone(&waiting.app) && b.Changed.After(waiting.app.Changed) && len(waiting.woken) == 0 {
				waiting.woken <- b
			}
		}
	}
	return len(waits) > 0
}
