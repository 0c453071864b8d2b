package run

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
)

const (
	changeEvery = 2 * time.Second
	probeEvery  = 250 * time.Millisecond
	// probedTokens is how many of the latest revoked tokens are tried.
	probedTokens = 8
)

// administrator adds and removes tokens and rooms at random nodes while the database may go back in time. It keeps trying the revoked
// tokens at all nodes.
type administrator struct {
	*runner
	random *rand.Rand
	spare  []string // rooms

	mu              sync.Mutex
	changes         []history.Change
	tokens, revoked []token
	attempts        []history.Attempt
	accepts         map[[2]string]bool // by node and token, at the last attempt
	probes          int
}

type token struct{ name, secret string }

// changeCycle adds more than it removes, so that objects of every age are removed.
var changeCycle = []history.ChangeKind{history.AddsToken, history.AddsToken, history.RevokesToken, history.AddsRoom,
	history.AddsToken, history.RevokesToken, history.AddsRoom, history.RemovesRoom}

func newAdministrator(r *runner) *administrator {
	return &administrator{runner: r, random: rand.New(rand.NewPCG(r.Seed, 3)), accepts: map[[2]string]bool{}}
}

// administer makes changes until the scenario's time is over. One that fails is not repeated, because that would hide its loss.
func (a *administrator) administer(ctx context.Context) {
	for i, end := 0, time.Now().Add(a.Lasts-changeEvery); time.Now().Before(end) && ctx.Err() == nil; i++ {
		due := time.Now().Add(changeEvery)
		if nodes := slices.DeleteFunc(a.nodes(), a.breaker.Out); len(nodes) > 0 {
			a.change(ctx, changeCycle[i%len(changeCycle)], nodes[a.random.IntN(len(nodes))], fmt.Sprintf("%s change %d", a.name, i+1))
		}
		sleep(ctx, time.Until(due))
	}
}

func (a *administrator) change(ctx context.Context, kind history.ChangeKind, node, name string) {
	ctx, cancel := context.WithTimeout(ctx, paymentTimeout)
	defer cancel()
	api := a.system.API(node)
	switch {
	case kind == history.AddsToken:
		var added struct{ Secret string }
		add := admin.Post("/tokens", admin.Fields{"name": name, "role": "operator"})
		if a.record(kind, node, name, func() error { return api.Decode(ctx, add, &added) }) {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.tokens = append(a.tokens, token{name, added.Secret})
		}
	case kind == history.RevokesToken && len(a.tokens) > 0:
		a.mu.Lock()
		t := takeOne(a.random, &a.tokens)
		a.mu.Unlock()
		if a.record(kind, node, t.name, func() error { return api.Remove(ctx, "tokens", t.name) }) {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.revoked = append(a.revoked, t)
		}
	case kind == history.AddsRoom:
		add := admin.Post("/rooms", admin.Fields{"name": name, "account": a.name, "codeSpace": a.number, "codeDigits": 6})
		if a.record(kind, node, name, func() error { return api.Do(ctx, add) }) {
			a.spare = append(a.spare, name)
		}
	case kind == history.RemovesRoom && len(a.spare) > 0:
		name = takeOne(a.random, &a.spare)
		a.record(kind, node, name, func() error { return api.Remove(ctx, "rooms", name) })
	}
}

func takeOne[T any](random *rand.Rand, from *[]T) T {
	i := random.IntN(len(*from))
	taken := (*from)[i]
	*from = slices.Delete(*from, i, i+1)
	return taken
}

// record makes a change, adds it to the history, and reports whether it was acknowledged.
func (a *administrator) record(kind history.ChangeKind, node, object string, change func() error) bool {
	c := history.Change{Kind: kind, Object: object, Node: node, From: time.Now()}
	err := change()
	c.To = time.Now()
	if err != nil {
		c.Failure = err.Error()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.changes = append(a.changes, c)
	return err == nil
}

// next returns a valid token that a node has not accepted yet, or else a revoked one.
func (a *administrator) next(node string, nth int) (t token, valid bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	latest := a.revoked[max(0, len(a.revoked)-probedTokens):]
	switch i := slices.IndexFunc(a.tokens, func(t token) bool { return !a.accepts[[2]string{node, t.name}] }); {
	case i >= 0 && nth%2 == 0:
		return a.tokens[i], true
	case len(latest) > 0:
		return latest[rand.IntN(len(latest))], false
	}
	return token{}, false
}

// probe tries one token at a node. An answer that is neither 200 nor 401 decides nothing.
func (a *administrator) probe(ctx context.Context, node string, nth int) {
	t, valid := a.next(node, nth)
	if t.name == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	at := time.Now()
	status, err := a.system.Status(ctx, node, "/api/v1/cluster", t.secret)
	accepted := status == http.StatusOK
	if err != nil || !accepted && (valid || status != http.StatusUnauthorized) {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	key := [2]string{node, t.name}
	if accepted || a.accepts[key] {
		a.attempts = append(a.attempts, history.Attempt{Token: t.name, Node: node, At: at, Accepted: accepted, Valid: valid})
	}
	a.accepts[key] = accepted
	if !valid {
		a.probes++
	}
}

// report adds what was done and seen, with the objects' final state.
func (a *administrator) report(ctx context.Context, to *history.Database) error {
	exists, audited := map[string]bool{}, map[string]int{}
	b := books{ctx: ctx, db: a.system.Store(), name: a.name + " change %"}
	b.rows(`SELECT name, FALSE FROM api_token WHERE name LIKE $1 UNION ALL SELECT name, FALSE FROM room WHERE name LIKE $1
		UNION ALL SELECT object_name, TRUE FROM trail_entry WHERE object_name LIKE $1 AND refused = 0`,
		func(scan func(...any) error) error {
			var name string
			var entry bool
			err := scan(&name, &entry)
			if entry {
				audited[name]++
			} else {
				exists[name] = true
			}
			return err
		})
	for i, c := range a.changes {
		a.changes[i].Exists, a.changes[i].Audited = exists[c.Object], audited[c.Object]
	}
	to.Changes, to.Attempts, to.Probes = a.changes, a.attempts, a.probes
	return b.err
}
