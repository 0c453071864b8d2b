package callflow

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// digestResult is the result of checking the credentials of a request (RFC 3261 section 22).
type digestResult struct {
	username  string
	user      store.SIPUser // if the password is right
	accepted  bool
	malformed bool
	wrong     bool // the password, or the user is locked out
	void      bool // a ticket that does not hold
	revoked   bool // likewise, the credential of a device
	detail    string
	ruling    screening.Ruling
	challenge []signaling.Header
}

func (e *Engine) checkDigest(
	ctx context.Context, from signaling.Origin, domain string, r screening.Request, fromTrusted bool,
) (digestResult, error) {
	a := &e.admission
	challenger := a.Challenger.In(domain)
	var verdict screening.Verdict
	var err error
	store.Confirm(ctx, func(ctx context.Context) bool {
		verdict, err = challenger.Verify(ctx, r, e.Directory)
		return err == nil && verdict.Outcome.Refuses()
	})
	if err != nil {
		return digestResult{}, err
	}
	if domain == "" && verdict.Outcome == screening.Missing && !challenger.IsAnswered(r.Authorization) && e.answersDomain(from) {
		verdict.Outcome = screening.Stale // else the phone may take the second challenge for a refusal of its password
	}
	return e.judgeDigest(challenger, verdict, screening.Login(a.Realm, verdict.Username, r.Source, fromTrusted), r.Source), nil
}

// judgeDigest treats all credentials of a user who is locked out as wrong, except those of its devices. They cannot be guessed,
// and must keep working beside a phone that retries an old password.
func (e *Engine) judgeDigest(by *screening.Challenger, verdict screening.Verdict, login screening.Guesser, source netip.Addr) digestResult {
	a := &e.admission
	d, stale := digestResult{username: verdict.Username, detail: verdict.Outcome.String()}, false
	switch verdict.Outcome {
	case screening.Stale:
		// Only correct credentials are reported as stale when they are replayed, and a user who is locked out must not learn that.
		stale = verdict.Username == "" || !a.Guard.Locked(login)
	case screening.Accepted, screening.Wrong:
		if verdict.User.ByDevice != "" {
			d.accepted, d.user = true, verdict.User
			return d
		}
		if d.ruling = a.Guard.Judge(login, verdict.Outcome == screening.Accepted); d.ruling.Accepted {
			d.accepted, d.user = true, verdict.User
			return d
		}
		d.wrong = true
		if verdict.Outcome == screening.Accepted {
			d.user = verdict.User
		}
		if d.ruling.Ignored {
			d.detail = "too many wrong passwords"
		}
	case screening.Void:
		d.void = true
	case screening.Revoked:
		d.revoked = true
	case screening.Malformed:
		d.malformed = true
		return d
	}
	for _, value := range by.Challenges(source, stale) {
		d.challenge = append(d.challenge, signaling.Header{Name: "WWW-Authenticate", Value: value})
	}
	return d
}

// authenticate sets the call's user, or challenges the caller.
func (e *Engine) authenticate(ctx context.Context, c *call.Call, in *signaling.Invite, fromTrusted bool) *call.Rejection {
	return e.authenticateIn(ctx, c, in, e.queryDomain(ctx, in.Origin), fromTrusted)
}

// authenticateIn is authenticate in a SIP domain, or for "" in the node's realm.
func (e *Engine) authenticateIn(ctx context.Context, c *call.Call, in *signaling.Invite, domain string, fromTrusted bool) *call.Rejection {
	r := screening.Request{Authorization: in.Header("Authorization"), Method: "INVITE", URI: in.URI(), Source: in.Source().Addr()}
	if len(r.Authorization) > 0 {
		c.AnswersChallenge()
	}
	d, err := e.checkDigest(ctx, in.Origin, domain, r, fromTrusted)
	switch {
	case err != nil:
		return c.StoreFailed("digest", err)
	case d.accepted, d.ruling.Ignored && store.IsUrgent(ctx) && e.Emergency.PassesLockout(d.username, in) && d.user.Username != "":
		e.signIn(ctx, c, in, d.user)
		c.Step("digest", call.OK, d.username)
		return nil
	case d.malformed:
		return &call.Rejection{Status: 400, Step: "digest", Detail: "unusable credentials"}
	}
	d.ruling.Log(c.Log(), "passwords", "user", call.Readable(d.username), "source", r.Source)
	return &call.Rejection{Status: 401, Step: "digest", Detail: d.detail, Headers: d.challenge, Challenge: !d.wrong}
}

// signIn makes a call that of a user who has proved its identity.
func (e *Engine) signIn(ctx context.Context, c *call.Call, in *signaling.Invite, user store.SIPUser) {
	c.Party.User, c.Party.Name, c.Party.Outside = user.Username, cmp.Or(user.Name, c.Party.Name), user.Number
	c.SetLogin(user)
	if contacts := in.Header("Contact"); len(contacts) > 0 {
		c.Party.Contact = strings.Clone(contacts[0]) // a substring would retain the whole message
	}
	if user.PBX.Enabled {
		e.PBXs.Identify(ctx, c, in, user)
	}
}

// Login authenticates a request other than INVITE. Any rule that admits calls admits it, but it always needs a password.
func (e *Engine) Login(ctx context.Context, from signaling.Origin, method, called string) (store.SIPUser, *signaling.Rejection) {
	d, rejection := e.login(ctx, from, method, called)
	if rejection != nil {
		return store.SIPUser{}, rejection
	}
	return d.user, nil
}

// login is Login with the details of a rejection.
func (e *Engine) login(ctx context.Context, from signaling.Origin, method, called string) (digestResult, *signaling.Rejection) {
	unavailable := &signaling.Rejection{Status: 503, RetryAfter: call.RetryAfter}
	caller := e.callerOf(from, e.Node.Country.Read(called))
	rules, err := e.rulesFor(ctx, caller)
	if err != nil {
		return digestResult{}, unavailable
	}
	if action, _ := screening.Decide(rules, caller); !admits(action) {
		return digestResult{}, &signaling.Rejection{Status: 403}
	}
	r := digestRequest(from, method)
	d, err := e.checkDigest(ctx, from, e.queryDomain(ctx, from), r, screening.FromTrusted(rules, caller))
	if err != nil {
		return digestResult{}, unavailable
	}
	return d, e.rejectionOf(d, r.Source)
}

func digestRequest(from signaling.Origin, method string) screening.Request {
	return screening.Request{Authorization: from.Authorization(), Method: method, URI: from.URI(), Source: from.Source().Addr()}
}

// rejectionOf returns nil if the credentials were accepted.
func (e *Engine) rejectionOf(d digestResult, source netip.Addr) *signaling.Rejection {
	switch {
	case d.accepted:
		return nil
	case d.malformed:
		return &signaling.Rejection{Status: 400}
	case d.ruling.Locked > 0:
		e.Node.Logger.Warn("too many wrong passwords: the user is locked out",
			"user", call.Readable(d.username), "source", source, "for", d.ruling.Locked)
	}
	return &signaling.Rejection{Status: 401, Headers: d.challenge}
}

// accountOf reads a user's account, which may be newer than the replica.
func (e *Engine) accountOf(ctx context.Context, user store.SIPUser) (account store.Account, err error) {
	store.Confirm(ctx, func(ctx context.Context) (missing bool) {
		account, err = e.Directory.Account(ctx, store.Scope{}, user.AccountID)
		return errors.Is(err, store.ErrNotFound)
	})
	return account, err
}

// UserRequestHandler serves a request outside a dialog from an authenticated user.
type UserRequestHandler func(ctx context.Context, r signaling.Request, from store.SIPUser, account store.Account) signaling.Response

// Handle sets the handler of MESSAGE, PUBLISH or OPTIONS, before the first request.
func (e *Engine) Handle(method string, h UserRequestHandler) { e.methods[method] = h }

// ServeRequest authenticates a signaling.Request, and gives it to the method's handler.
func (e *Engine) ServeRequest(ctx context.Context, r signaling.Request) signaling.Response {
	lookup, cancel := e.Node.StoreContext(ctx)
	defer cancel()
	user, rejection := e.Login(lookup, r.Origin, r.Method(), r.User())
	if rejection != nil {
		return rejection.Response()
	}
	handle := e.methods[r.Method()]
	if handle == nil { // not 503, after which a phone would avoid this node
		return signaling.Response{Status: 480, RetryAfter: time.Minute, Warning: r.Method() + " is not served here"}
	}
	account, err := e.accountOf(lookup, user)
	if err != nil {
		return signaling.Response{Status: 503, RetryAfter: call.RetryAfter}
	}
	return handle(ctx, r, user, account)
}
