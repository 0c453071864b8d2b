package server

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// Fault is a database fault for the clients of a [Proxy].
type Fault struct {
	From   netip.Prefix  // the affected clients; the zero value: all
	Slow   time.Duration // added latency
	Refuse bool          // connections break, and new ones are refused
	// Conflict is the share, 0 to 1, of parameterized statements and commits that get a serialization failure (SQLSTATE 40001). Their
	// transaction is rolled back.
	Conflict float64
	// Doubt is the share, 0 to 1, of commits that succeed, and whose connection breaks
	// before the answer.
	Doubt float64
}

func (f Fault) validate() error {
	if !(f.Conflict >= 0 && f.Conflict <= 1 && f.Doubt >= 0 && f.Doubt <= 1) {
		return fmt.Errorf("break the way to the database: conflict %v and doubt %v: give shares from 0 to 1", f.Conflict, f.Doubt)
	}
	if f.Slow < 0 {
		return fmt.Errorf("break the way to the database: slow by %v: a time cannot be negative", f.Slow)
	}
	return nil
}

// concerns reports whether the fault applies to a client, which has no address on a Unix socket.
func (f Fault) concerns(client netip.Addr) bool { return !f.From.IsValid() || f.From.Contains(client) }

// Break adds a fault to any active ones until mend is called. Encrypted connections can only be slowed or refused.
func (p *Proxy) Break(f Fault) (mend func(), err error) {
	if err := f.validate(); err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = append(p.faults, &f)
	for l := range p.links {
		if f.Refuse && f.concerns(l.from) {
			l.close()
		}
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.faults = slices.DeleteFunc(p.faults, func(other *Fault) bool { return other == &f })
	}, nil
}

// faultFor combines a client's active faults, taking the worst of each field.
func (p *Proxy) faultFor(client netip.Addr) Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.worst(client)
}

// worst is faultFor with the lock held.
func (p *Proxy) worst(client netip.Addr) (all Fault) {
	for _, f := range p.faults {
		if f.concerns(client) {
			all = Fault{Slow: max(all.Slow, f.Slow), Refuse: all.Refuse || f.Refuse, Conflict: max(all.Conflict, f.Conflict), Doubt: max(all.Doubt, f.Doubt)}
		}
	}
	return all
}

// chance is true for a share of all cases.
func chance(share float64) bool { return share > 0 && rand.Float64() < share }
