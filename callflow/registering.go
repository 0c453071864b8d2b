package callflow

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/screening"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The telephones of SIP users register, and can then be called (ringing.go).

var _ signaling.Registrar = (*Engine)(nil)

// storeAway refuses a request for which the store cannot be asked.
var storeAway = &signaling.Rejection{Status: 503, RetryAfter: 10 * time.Second}

// logIn says which SIP user has sent a request that is no call. Any rule that lets calls in lets it ask, but always for a password.
func (e *Engine) logIn(ctx context.Context, from signaling.Origin, method, called string) (user store.SIPUser, refused *signaling.Rejection) {
	caller := e.screened(from, e.config.Country.Read(called))
	rules, err := e.rulesFor(ctx, caller)
	if err != nil {
		return user, storeAway
	}
	if action, _ := screening.Decide(rules, caller); action != store.RuleTrust && action != store.RuleDigest {
		return user, &signaling.Rejection{Status: 403}
	}
	source := from.Source().Addr()
	p, err := e.passwordOf(ctx, screening.Request{Authorization: from.Authorization(), Method: method, URI: from.URI(), Source: source}, screening.FromTrusted(rules, caller))
	switch {
	case err != nil:
		return user, storeAway
	case p.malformed:
		return user, &signaling.Rejection{Status: 400}
	case !p.right:
		if p.ruling.Locked > 0 {
			e.config.Logger.Warn("too many wrong passwords: the user is locked out", "user", readable(p.user), "source", source, "for", p.ruling.Locked)
		}
		return user, &signaling.Rejection{Status: 401, Headers: p.challenge}
	}
	return p.record, nil
}

// ServeRegister notes where a user's telephone is.
func (e *Engine) ServeRegister(ctx context.Context, r *signaling.Register) ([]signaling.Registered, *signaling.Rejection) {
	ctx, cancel := e.forStore(ctx)
	defer cancel()
	user, refused := e.logIn(ctx, r.Origin, "REGISTER", r.User)
	if refused != nil {
		return nil, refused
	}
	name := user.Username
	if name != r.User {
		return nil, &signaling.Rejection{Status: 403, Warning: "a telephone registers for the user whose password it has: give it the address sip:" + name + "@HOST"}
	}
	if err := e.modern(); err != nil {
		return nil, &signaling.Rejection{Status: 503, RetryAfter: time.Minute, Warning: "telephones can register when all nodes are upgraded"}
	}
	now := e.config.Clock.Now().UTC()
	r.Agent = readable(r.Agent)
	switch err := e.bindings.Register(r, r.Flow(), user, e.config.Place, now); {
	case errors.Is(err, registrar.ErrOvertaken):
		return nil, &signaling.Rejection{Status: 500, RetryAfter: time.Second}
	case err != nil:
		e.config.Logger.Error("a telephone cannot register", "user", name, "error", err)
		return nil, &signaling.Rejection{Status: 503, RetryAfter: time.Minute}
	}
	e.config.Logger.Debug("registered", "user", name, "source", r.Source(), "transport", r.Transport())
	var all []signaling.Registered
	for _, b := range e.bindings.Of(name, now) {
		if b.Proof == registrar.ProofOf(user) {
			all = append(all, signaling.Registered{URI: b.URI, Instance: b.Instance, RegID: b.RegID, Lasts: max(b.Until.Sub(now), time.Second)})
		}
	}
	return all, nil
}

// Bindings are those of this node's site.
func (e *Engine) Bindings() *registrar.Table { return &e.bindings }

// Phones are the telephones of some users, at all sites that answer.
func (e *Engine) Phones(ctx context.Context, users []store.SIPUser) map[string][]registrar.Binding {
	users = slices.DeleteFunc(slices.Clone(users), func(u store.SIPUser) bool { return u.Realm != e.config.Realm })
	var names []string
	found := map[string][]registrar.Binding{}
	for _, u := range users {
		names, found[u.Username] = append(names, u.Username), e.bindings.Of(u.Username, e.config.Clock.Now())
	}
	if e.config.Registrars != nil {
		for _, b := range e.config.Registrars.Elsewhere(ctx, names) {
			found[b.User] = append(found[b.User], b)
		}
	}
	for _, u := range users {
		found[u.Username] = registrar.Phones(u, found[u.Username])
	}
	return found
}

// addressOf is the address of record of a SIP user: a number that is forwarded to it rings the user's telephones.
func (e *Engine) addressOf(user string) string { return "sip:" + user + "@" + e.config.Realm }

// userAt is the customer's SIP user who has an address; false: it is somebody else's.
func (e *Engine) userAt(ctx context.Context, uri string, of store.CustomerID) (store.SIPUser, bool) {
	name, ours := strings.CutSuffix(strings.TrimPrefix(uri, "sip:"), "@"+e.config.Realm)
	if !ours {
		return store.SIPUser{}, false
	}
	user, customer := e.userNamed(ctx, name)
	return user, customer != "" && customer == of
}

// userNamed finds a SIP user, and whose it is; the customer is empty if there is none.
func (e *Engine) userNamed(ctx context.Context, name string) (store.SIPUser, store.CustomerID) {
	user, err := e.config.Catalogue.SIPUser(ctx, e.config.Realm, name)
	if err != nil {
		return user, ""
	}
	account, _ := e.config.Catalogue.Account(ctx, store.Scope{}, user.AccountID)
	return user, account.CustomerID
}
