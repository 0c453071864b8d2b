package quota

import (
	"errors"
	"sync"
)

var (
	// ErrShare means that the owner has used up its own share.
	ErrShare = errors.New("the customer's share is used up")
	// ErrFull means that all owners together have used up the total.
	ErrFull = errors.New("the node's capacity is used up")
)

// Pool counts units of a resource, in total and for each owner. It is safe for concurrent use.
type Pool[Owner comparable] struct {
	total, share int

	mu   sync.Mutex
	used int
	held map[Owner]int
}

// NewPool returns a pool of total units, of which one owner may hold share.
func NewPool[Owner comparable](total, share int) *Pool[Owner] {
	return &Pool[Owner]{total: total, share: share, held: map[Owner]int{}}
}

// Take holds n units until release is called, or returns [ErrShare] or [ErrFull].
// Calling release again has no effect.
func (p *Pool[Owner]) Take(owner Owner, n int) (release func(), err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case n > p.share-p.held[owner]:
		return nil, ErrShare
	case n > p.total-p.used:
		return nil, ErrFull
	}
	p.add(owner, n)
	return sync.OnceFunc(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.add(owner, -n)
	}), nil
}

func (p *Pool[Owner]) add(owner Owner, n int) {
	p.used += n
	p.held[owner] += n
	if p.held[owner] == 0 {
		delete(p.held, owner)
	}
}

// Used returns the number of units that are held.
func (p *Pool[Owner]) Used() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}

// Claim takes units of a pool, as [Pool.Take] does.
type Claim func() (release func(), err error)

// One returns the claim of one unit.
func (p *Pool[Owner]) One(owner Owner) Claim {
	return func() (func(), error) { return p.Take(owner, 1) }
}

// TakeAll takes the units of all claims, or of none.
func TakeAll(claims ...Claim) (release func(), err error) {
	var taken []func()
	releaseAll := func() {
		for _, release := range taken {
			release()
		}
	}
	for _, claim := range claims {
		release, err := claim()
		if err != nil {
			releaseAll()
			return nil, err
		}
		taken = append(taken, release)
	}
	return releaseAll, nil
}
