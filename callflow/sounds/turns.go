package sounds

import (
	"context"
	"errors"
	"sync"

	"github.com/conclave-voice/conclave/store"
)

// turns bound how many sounds are got at once, so that the slow server of one customer does not hold up the others.
type turns struct {
	all chan struct{}

	mu  sync.Mutex
	own map[store.CustomerID]*share
}

type share struct {
	places chan struct{}
	users  int
}

var errBusy = errors.New("too many sounds are being made or fetched at once")

// take does something when it is a customer's turn.
func (t *turns) take(ctx context.Context, customer store.CustomerID, do func() error) error {
	own := t.use(customer, +1)
	defer t.use(customer, -1)
	for _, places := range []chan struct{}{own, t.all} {
		select {
		case places <- struct{}{}:
			defer func() { <-places }()
		case <-ctx.Done():
			return errBusy
		}
	}
	return do()
}

func (t *turns) use(customer store.CustomerID, more int) chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.own[customer]
	if s == nil {
		s = &share{places: make(chan struct{}, cap(t.all)/4)}
		t.own[customer] = s
	}
	if s.users += more; s.users == 0 {
		delete(t.own, customer)
	}
	return s.places
}
