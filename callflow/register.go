package callflow

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// ticketRegistration bounds how long a phone can be called after the session of its ticket has ended.
const ticketRegistration = 3 * time.Minute

// TryRegister decides a REGISTER from memory. It leaves refusals to ServeRegister, because the user, password or rule may have been
// added just now.
func (e *Engine) TryRegister(r *signaling.Register) (_ []signaling.Registered, _ *signaling.Rejection, decided bool) {
	if !e.Directory.HasLogins() || e.isOutdated(r.Origin) || e.hasTicket(r.Origin) {
		return nil, nil, false
	}
	return (&registerAttempt{engine: e, request: r}).decide()
}

// ServeRegister authenticates a REGISTER, and gives it to the registrar.
// For a password it queries the database only if the node has no usable replica.
func (e *Engine) ServeRegister(ctx context.Context, r *signaling.Register) ([]signaling.Registered, *signaling.Rejection) {
	if e.hasTicket(r.Origin) {
		r.NoPush = true
		for i, c := range r.Contacts {
			r.Contacts[i].Lasts = min(c.Lasts, ticketRegistration)
		}
		return e.registerByQuery(ctx, r)
	}
	if !e.Directory.HasLogins() {
		return e.registerByQuery(ctx, r)
	}
	a := &registerAttempt{engine: e, request: r}
	if e.isOutdated(r.Origin) {
		e.Directory.Logins.CatchUp(ctx)
	}
	all, rejection, decided := a.decide()
	if !decided {
		e.admission.Guard.Defer(a.guesser, func() {
			e.Directory.Logins.CatchUp(ctx)
			a.final = true
			all, rejection, _ = a.decide()
		})
	}
	return all, rejection
}

// registerAttempt authenticates a REGISTER by directory.Logins.
type registerAttempt struct {
	engine  *Engine
	request *signaling.Register
	final   bool // it has waited for recent changes, and must be decided now

	fromTrusted bool
	// SIPUser sets these.
	guesser  screening.Guesser
	locked   bool
	customer store.CustomerID
}

var errUndecided = errors.New("earlier passwords have not been judged yet")

// decide has no effect unless it decides.
func (a *registerAttempt) decide() (all []signaling.Registered, rejection *signaling.Rejection, decided bool) {
	e, r := a.engine, a.request
	domain := e.domainOf(r.Origin)
	challenger := e.admission.Challenger.In(domain)
	qualify(r, domain)
	rules, caller := e.Directory.Logins.Rules(), e.callerOf(r.Origin, e.Node.Country.Read(store.LocalName(r.User)))
	if action, _ := screening.Decide(rules, caller); !admits(action) {
		if !a.final {
			return nil, nil, false
		}
		return nil, e.rejectRegister(r, digestResult{}, &signaling.Rejection{Status: 403}), true
	}
	a.fromTrusted = screening.FromTrusted(rules, caller)
	request := digestRequest(r.Origin, "REGISTER")
	verdict, err := challenger.Verify(context.Background(), request, a)
	// During a lockout a wrong password must take no longer than the right one.
	if err != nil || verdict.Outcome.Refuses() && !a.final && !a.locked {
		return nil, nil, false
	}
	d := e.judgeDigest(challenger, verdict, a.guesser, request.Source)
	if rejection = e.rejectionOf(d, request.Source); rejection != nil {
		return nil, e.rejectRegister(r, d, rejection), true
	}
	all, rejection = e.bind(r, d.user, a.customer, rules)
	return all, rejection, true
}

// SIPUser implements screening.Users. The challenger calls it before it uses up the nonce count.
func (a *registerAttempt) SIPUser(_ context.Context, realm, name string) (user store.SIPUser, err error) {
	e, guard, flow := a.engine, a.engine.admission.Guard, a.request.Flow()
	a.guesser = screening.Login(realm, name, flow.Remote.Addr(), a.fromTrusted)
	a.locked = guard.Locked(a.guesser)
	if a.locked && e.Registrar.IsPhoneOf(name, flow) {
		// A phone does not lose its registration because others behind its NAT have wrong passwords.
		a.guesser = screening.Login(realm, name, flow.Remote.Addr(), true)
		a.locked = guard.Locked(a.guesser)
	}
	if !a.final && guard.Undecided(a.guesser) {
		return user, errUndecided
	}
	user, a.customer = e.Directory.Logins.User(realm, name)
	if a.customer == "" {
		return user, store.ErrNotFound
	}
	return user, nil
}

func (e *Engine) registerByQuery(ctx context.Context, r *signaling.Register) ([]signaling.Registered, *signaling.Rejection) {
	if e.Emergency.HasRoutes() { // many phones dial nothing while they are not registered
		ctx = store.Urgent(ctx)
	}
	ctx, cancel := e.Node.StoreContext(ctx)
	defer cancel()
	qualify(r, e.queryDomain(ctx, r.Origin))
	d, rejection := e.login(ctx, r.Origin, "REGISTER", store.LocalName(r.User))
	if rejection != nil {
		return nil, e.rejectRegister(r, d, rejection)
	}
	account, err := e.accountOf(ctx, d.user)
	var rules []store.CallRule
	if err == nil && d.user.PBX.Enabled {
		rules, err = e.Directory.ListCallRules(ctx)
	}
	if err != nil {
		return nil, e.rejectRegister(r, d, &signaling.Rejection{Status: 503, RetryAfter: call.RetryAfter})
	}
	return e.bind(r, d.user, account.CustomerID, rules)
}

// bind applies the REGISTER of an authenticated user. It needs the call rules only for a PBX.
func (e *Engine) bind(
	r *signaling.Register, user store.SIPUser, customer store.CustomerID, rules []store.CallRule,
) ([]signaling.Registered, *signaling.Rejection) {
	if user.Username != r.User {
		e.Registrar.LogRefusal(r, history.Owner{Customer: customer, Key: user.Key()}, history.NameMismatch)
		warning := "the registered address must match the authenticated user: use sip:" + user.LocalName() + "@" + cmp.Or(user.Domain(), "HOST")
		return nil, &signaling.Rejection{Status: 403, Warning: warning}
	}
	if r.Bulk() && !user.PBX.Enabled {
		warning := "only a PBX registers all its numbers at once: turn this user's setting pbx on"
		return nil, &signaling.Rejection{Status: 420, Headers: []signaling.Header{{Name: "Unsupported", Value: "gin"}}, Warning: warning}
	}
	if user.PBX.Enabled {
		if err := pbx.CheckSource(rules, e.callerOf(r.Origin, telephone.Number{})); err != nil {
			e.Registrar.LogRefusal(r, history.Owner{Customer: customer, Key: user.Key()}, history.TrustedSource)
			return nil, &signaling.Rejection{Status: 403, Warning: err.Error()}
		}
	}
	return e.Registrar.Register(r, user, customer)
}

// rejectRegister notes a rejection in the history, and returns it. It looks the user up only in memory, because the time that queries
// take would tell a stranger which names exist.
func (e *Engine) rejectRegister(r *signaling.Register, d digestResult, rejection *signaling.Rejection) *signaling.Rejection {
	why, refused := refusalReason(r.User, d, rejection.Status)
	if !refused {
		e.Registrar.History.CountChallenge()
		return rejection
	}
	var owner history.Owner
	if e.Directory.HasLogins() {
		if user, customer := e.Directory.Logins.User(e.Directory.Realm, r.User); customer != "" {
			owner = history.Owner{Customer: customer, Key: user.Key()}
		} else if d.wrong {
			why = history.UnknownUser
		}
	}
	e.Registrar.LogRefusal(r, owner, why)
	return rejection
}

// refusalReason returns false for an ordinary challenge.
func refusalReason(user string, d digestResult, status int) (_ history.Reason, refused bool) {
	switch {
	case status == 403:
		return history.CallRule, true
	case status == 503:
		return history.Unavailable, true
	case d.malformed:
		return history.Malformed, true
	case d.revoked:
		return history.DeviceRevoked, true
	case d.void:
		return history.SessionEnded, true
	case !d.wrong:
		return "", false
	case d.username != user:
		return history.NameMismatch, true
	case d.ruling.Ignored:
		return history.LockedOut, true
	}
	return history.WrongPassword, true
}
