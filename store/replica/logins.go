package replica

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Logins has all SIP users and call rules in memory, so that a REGISTER needs no query. It is safe for concurrent use.
//
// It has two layers. The base mirrors the replica. Above it are the changes that a catch-up has read from the database, until
// the replica has them too (catchup.go).
type Logins struct {
	replica   *Replica
	refreshes atomic.Uint64 // of the replica that have begun

	wake    chan struct{} // of size 1
	budget  *rate.Limiter // of catch-ups
	waiting atomic.Int32

	mu          sync.RWMutex
	users       map[string]packedUsers // by user name
	domains     domainIndex            // of users
	pbxHosts    pbxHosts               // of users
	rules       []store.CallRule
	recentUsers map[string]recent[packedUsers]
	recentRules *recent[[]store.CallRule]
	edits       uint64        // of this node that are in memory
	caughtUp    chan struct{} // closed after the next catch-up
}

// recent is a value that may be newer than the replica's.
type recent[T any] struct {
	value   T
	change  string // its id in the change log
	refresh uint64 // all later ones have the change
}

func newLogins(r *Replica) *Logins {
	return &Logins{
		replica: r, wake: make(chan struct{}, 1), budget: rate.NewLimiter(rate.Every(time.Second), catchUpBurst),
		domains: domainIndex{}, recentUsers: map[string]recent[packedUsers]{}, caughtUp: make(chan struct{}), pbxHosts: pbxHosts{},
	}
}

// Logins returns the part of the replica that is also in memory.
func (r *Replica) Logins() *Logins { return r.logins }

// Usable reports whether there is a replica that is not too old.
func (l *Logins) Usable() bool { return l.replica.Usable() == nil }

// User returns a SIP user and its customer. The customer is empty if there is no such user.
func (l *Logins) User(realm, name string) (store.SIPUser, store.CustomerID) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	packed := l.users[name]
	if r, found := l.recentUsers[name]; found {
		packed = r.value
	}
	u, customer := packed.find(realm)
	if !l.replica.revocations.user(&u) {
		return store.SIPUser{}, ""
	}
	return u, customer
}

// Rules returns the call rules in order. The caller must not change them.
func (l *Logins) Rules() []store.CallRule {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.recentRules != nil {
		return l.recentRules.value
	}
	return l.rules
}

// Office reads a customer's settings from the replica.
func (l *Logins) Office(ctx context.Context, c store.CustomerID) (store.Office, error) {
	return l.replica.cache.Load().Office(ctx, c)
}

// Outdated reports whether a change to a user or the rules is known that is not in memory yet.
func (l *Logins) Outdated(name string) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	source := l.replica.source
	return source.EditedSince(l.edits, "sip_user", name) || source.EditedSince(l.edits, "call_rule", "")
}

// loadAll replaces the base. Like loadChanges it runs on the goroutine that refreshes the replica, which alone writes the base.
func (l *Logins) loadAll(ctx context.Context) error {
	users := make(map[string]packedUsers, len(l.users))
	hosts := pbxHosts{}
	err := sqlstore.Logins{Store: l.replica.copy}.All(ctx, func(u store.SIPUser, customer store.CustomerID) {
		p := users[u.Username] + pack(u, customer)
		if old := l.users[u.Username]; old == p {
			p = old // bindings share its memory
		}
		users[p.name()] = p
		if u.PBX.Enabled {
			hosts.add(p)
		}
	})
	if err != nil {
		return err
	}
	rules, err := l.replica.copy.ListCallRules(ctx)
	if err != nil {
		return err
	}
	domains := domainIndex{}
	domains.add(users)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.users, l.domains, l.pbxHosts, l.rules = users, domains, hosts, rules
	l.dropRecent()
	return nil
}

// loadChanges applies the replica's last incremental refresh to the base.
func (l *Logins) loadChanges(ctx context.Context) error {
	changes := l.replica.copier.LoginChanges()
	users, rules, err := readChanged(ctx, l.replica.copy, changes)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for name := range changes.Users {
		if l.users[name] != "" {
			l.domains.remove(name)
		}
		l.pbxHosts.remove(l.users[name])
		l.pbxHosts.add(users[name])
		delete(l.users, name)
	}
	l.domains.add(users)
	maps.Copy(l.users, users)
	if changes.Rules {
		l.rules = rules
	}
	l.dropRecent()
	return nil
}

// dropRecent removes what the base has now. The lock is held.
func (l *Logins) dropRecent() {
	refresh, kept := l.refreshes.Load(), map[string]recent[packedUsers]{} // a map never shrinks
	for name, r := range l.recentUsers {
		if r.refresh == refresh {
			kept[name] = r
		}
	}
	l.recentUsers = kept
	if l.recentRules != nil && l.recentRules.refresh < refresh {
		l.recentRules = nil
	}
	if len(kept) == 0 && l.recentRules == nil { // otherwise they may hide an edit
		l.edits = max(l.edits, l.replica.copier.Edits())
	}
}

// readChanged returns the changed users that still exist, and the rules if they have changed.
func readChanged(
	ctx context.Context, from *sqlstore.Store, changes sqlstore.LoginChanges,
) (users map[string]packedUsers, rules []store.CallRule, err error) {
	users = map[string]packedUsers{}
	err = sqlstore.Logins{Store: from}.Named(ctx, slices.Collect(maps.Keys(changes.Users)), func(u store.SIPUser, c store.CustomerID) {
		p := users[u.Username] + pack(u, c)
		users[p.name()] = p
	})
	if err == nil && changes.Rules {
		rules, err = from.ListCallRules(ctx)
	}
	return users, rules, err
}
