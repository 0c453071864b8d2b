package presence

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// lease removes the records of a site that never returns. A record is renewed after half of it.
	lease = 24 * time.Hour
	// settleTime lets a binding from another node arrive before the leader compares it with the record.
	settleTime = 2 * time.Second
	// bindingsPerStep bounds how long the registrar's table is locked.
	bindingsPerStep = 1000
	// A record and its event cost the cluster several times as much as a REGISTER. So when all phones come at once, a node writes only
	// some records at once, and the leader adds the others over time. After a restart it deletes few before their phones are back.
	promptRate, promptBurst = 20, 500
	correctionsPerPoll      = 250
)

// promptBudget limits the records that a node writes at once. One customer may use half of it.
type promptBudget struct {
	all  *rate.Limiter
	each *quota.RateLimiter[store.CustomerID]
}

func newPromptBudget() promptBudget {
	return promptBudget{rate.NewLimiter(promptRate, promptBurst),
		quota.NewRateLimiter[store.CustomerID](2*time.Second/promptRate, promptBurst/2)}
}

func (b promptBudget) allow(customer store.CustomerID, now time.Time) bool {
	return b.each.Allow(customer, now) && b.all.AllowN(now, 1)
}

// registration says that a user has a phone at the site that is the record's ID. Its JSON is the format between nodes.
type registration struct {
	Username string       `json:"Username"`
	UserID   store.UserID `json:"UserID,omitempty"`
	Proof    string       `json:"Proof"` // of each credential with a binding, separated by spaces; see registrar.ProofOf
}

// holds reports whether one of the registered phones still has a valid credential.
func (reg registration) holds(u store.SIPUser) bool {
	return slices.ContainsFunc(strings.Fields(reg.Proof), func(proof string) bool { return registrar.Holds(u, proof) })
}

type registered = officestate.Entry[registration]

// registrations is the cluster-wide summary of the sites' bindings. A record is written when a user's first phone registers at a site,
// and deleted when the last one has gone, so a refresh costs no write. The node that receives a REGISTER does that at once. The leader
// corrects the records, because bindings also expire, and two nodes may decide at the same time.
type registrations struct {
	config  Config
	table   officestate.Table[registration]
	changed func(activity.Party)
	cursor  uint64 // in the changes of the bindings; only the goroutine of Service.Run uses it

	mu     sync.RWMutex
	byName map[string][]registered
	names  map[officestate.Key]string
	due    map[string]time.Time // when the leader compares a user's bindings with the records
}

func newRegistrations(c Config, changed func(activity.Party)) *registrations {
	r := &registrations{
		config: c, table: officestate.NewTable[registration](c.State, "presence.registration", officestate.Cluster), changed: changed,
		byName: map[string][]registered{}, names: map[officestate.Key]string{}, due: map[string]time.Time{},
	}
	r.table.Watch(r.index)
	prompt := newPromptBudget()
	c.Registrar.Watch(func(reg registrar.Registration) {
		if refresh := !reg.New && len(reg.Phones) > 0; !refresh && prompt.allow(reg.Customer, r.now()) {
			r.record(reg.Customer, reg.User)
		}
	})
	return r
}

func (r *registrations) now() time.Time { return r.config.Node.Clock.Now() }

func (r *registrations) isOwn(k officestate.Key) bool { return k.ID == r.config.Node.Place.Site }

// index follows the change of a record.
func (r *registrations) index(k officestate.Key) {
	var affected []string
	r.mu.Lock()
	if old, had := r.names[k]; had {
		affected = append(affected, old)
		delete(r.names, k)
		r.byName[old] = slices.DeleteFunc(r.byName[old], func(e registered) bool { return e.Key == k })
		if len(r.byName[old]) == 0 {
			delete(r.byName, old)
		}
	}
	for _, e := range r.table.List(k.Customer, k.Owner) {
		if name := e.Value.Username; e.Key == k {
			affected = append(affected, name)
			r.names[k], r.byName[name] = name, append(r.byName[name], e)
		}
	}
	for _, name := range affected {
		if r.isOwn(k) {
			r.due[name] = r.now().Add(settleTime)
		}
	}
	r.mu.Unlock()
	for _, name := range slices.Compact(affected) {
		r.changed(activity.Party{Customer: k.Customer, Name: name})
	}
}

// named returns the records with a user name. They are of several customers while a user moves between them.
func (r *registrations) named(name string) []registered {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Clone(r.byName[name])
}

// of returns a user's records at all sites.
func (r *registrations) of(user activity.Party) []registered {
	return slices.DeleteFunc(r.named(user.Name), func(e registered) bool { return e.Customer != user.Customer })
}

// namesOf returns the names under which a user is registered.
func (r *registrations) namesOf(customer store.CustomerID, userKey string) (names []string) {
	for _, e := range r.table.List(customer, userKey) {
		names = append(names, e.Value.Username)
	}
	return slices.Compact(names)
}

// users returns all registered users.
func (r *registrations) users() (all []activity.Party) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for k, name := range r.names {
		all = append(all, activity.Party{Customer: k.Customer, Name: name})
	}
	return all
}

// record makes this site's record of a user agree with the bindings.
func (r *registrations) record(customer store.CustomerID, u store.SIPUser) {
	key := officestate.UserKey(customer, u, r.config.Node.Place.Site)
	var proofs []string
	for login := range u.Logins {
		if proof := registrar.ProofOf(login); !r.config.Registrar.Bindings.Until(u.Username, proof, r.now()).IsZero() {
			proofs = append(proofs, proof)
		}
	}
	want := registration{Username: u.Username, UserID: u.ID, Proof: strings.Join(proofs, " ")}
	if len(proofs) == 0 {
		r.log(r.table.Delete(key))
	} else if have, _ := r.table.Get(key); have != want {
		r.log(r.table.Put(key, want, r.now().Add(lease)))
	}
}

// until returns when the last binding of a registration expires, or the zero time if there is none.
func (r *registrations) until(reg registration) (last time.Time) {
	for proof := range strings.FieldsSeq(reg.Proof) {
		if until := r.config.Registrar.Bindings.Until(reg.Username, proof, r.now()); until.After(last) {
			last = until
		}
	}
	return last
}

func (r *registrations) log(err error) {
	if err != nil {
		r.config.Node.Logger.Error("updating a user's presence failed", "error", err)
	}
}

// checkAll has a new leader compare all bindings and records of its site.
func (r *registrations) checkAll() {
	r.cursor = 0
	for _, user := range r.users() {
		r.checkAfter(user.Name, r.now())
	}
}

func (r *registrations) checkAfter(name string, t time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.due[name] = t.Add(settleTime)
}

// reconcile is the leader's periodic work.
func (r *registrations) reconcile(ctx context.Context) {
	for more := true; more; {
		var changed []string
		changed, r.cursor = r.config.Registrar.Bindings.UsersSince(r.cursor, bindingsPerStep)
		for _, name := range changed {
			r.checkAfter(name, r.now())
		}
		more = len(changed) == bindingsPerStep
	}
	for left := correctionsPerPoll; left > 0 && ctx.Err() == nil; {
		names := r.takeDue(correctionsPerPoll)
		for _, name := range names {
			if r.check(ctx, name) {
				left--
			}
		}
		if len(names) < correctionsPerPoll {
			return
		}
	}
}

func (r *registrations) takeDue(limit int) (names []string) {
	now := r.now()
	r.mu.Lock()
	defer r.mu.Unlock()
	for name, at := range r.due {
		if len(names) == limit {
			break
		}
		if !now.Before(at) {
			names = append(names, name)
			delete(r.due, name)
		}
	}
	return names
}

// check deletes, renews or adds this site's record of a user.
func (r *registrations) check(ctx context.Context, name string) (corrected bool) {
	recorded := false
	for _, e := range r.named(name) {
		switch until := r.until(e.Value); {
		case !r.isOwn(e.Key):
		case until.IsZero():
			corrected = true
			r.log(r.table.Delete(e.Key))
		case e.Expires.Sub(r.now()) < lease/2:
			recorded, corrected = true, true
			r.log(r.table.Put(e.Key, e.Value, r.now().Add(lease)))
		default:
			recorded = true
			r.checkAfter(name, until)
		}
	}
	if recorded || len(r.config.Registrar.Bindings.Of(name, r.now())) == 0 {
		return corrected
	}
	ctx, cancel := r.config.Node.StoreContext(directory.Local(ctx))
	defer cancel()
	if user, customer := r.config.Directory.User(ctx, name); customer != "" {
		r.record(customer, user)
	}
	return true
}
