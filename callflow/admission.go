package callflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/screening"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// refusal is a call that is not answered.
type refusal struct {
	status  int
	cause   store.ReleaseCause
	step    string
	detail  string
	retry   time.Duration
	headers []signaling.Header
}

// broken refuses because the store cannot be asked.
func (c *call) broken(in *signaling.Invite, step string, err error) {
	c.log().Error("call refused", "step", step, "error", err)
	c.refuse(in, refusal{status: 503, cause: store.CauseError, step: step, detail: "the store cannot be asked", retry: 10 * time.Second})
}

// admit decides whether the call is answered: by the rules, the caller's password
// where they ask for one, and what the called number is.
func (c *call) admit(ctx context.Context, in *signaling.Invite) (store.AccessNumber, bool) {
	ctx, cancel := c.engine.forStore(ctx)
	defer cancel()
	if f := in.Flow(); f.Encrypted() || f.WebSocket() {
		if err := c.engine.modern(); err != nil {
			c.refuse(in, refusal{status: 503, cause: store.CauseRefused, step: "transport", detail: err.Error(), retry: time.Minute})
			return store.AccessNumber{}, false
		}
	}
	called := c.engine.called(in)
	caller := c.engine.screened(in.Origin, called)
	rules, err := c.engine.rulesFor(ctx, caller)
	if err != nil {
		c.broken(in, "rule", err)
		return store.AccessNumber{}, false
	}
	action, rule := screening.Decide(rules, caller)
	detail := "no rule matches"
	if rule != nil {
		detail = fmt.Sprintf("rule %d: %s", rule.Position, action)
	}
	trusted, user := screening.FromTrusted(rules, caller), ""
	switch {
	case c.browser != nil && action != store.RuleRefuse:
		c.step("rule", ok, detail)
		return c.admitBrowser(ctx, in)
	case action == store.RuleTrust:
		c.step("rule", ok, detail)
	case action == store.RuleDigest:
		c.step("rule", ok, detail)
		var known bool
		if user, known = c.authenticate(ctx, in, trusted); !known {
			return store.AccessNumber{}, false
		}
	default:
		c.refuse(in, refusal{status: 403, cause: store.CauseRefused, step: "rule", detail: detail})
		return store.AccessNumber{}, false
	}
	if c.trusted = action == store.RuleTrust || trusted; c.trusted {
		c.identifyAsserted(in)
	}
	c.guesser, c.phone = c.countedAs(in.Source().Addr(), user, trusted), c.engine.phoneBy(cmp.Or(user, in.From().User), in.Flow())
	var number store.AccessNumber
	known := true
	store.Confirm(ctx, func(ctx context.Context) bool {
		if number, err = c.engine.config.Billing.AuthorizeNumber(ctx, called); !errors.Is(err, billing.ErrUnknownNumber) {
			return false
		}
		name, _ := url.PathUnescape(in.RequestURI().User)
		callee, customer := c.engine.userNamed(ctx, name)
		_, programmed := c.engine.phonesNumber(ctx, cmp.Or(user, in.From().User), name)
		if (customer != "" || programmed) && user == "" { // an address does not tell whose colleague the caller is
			if user, known = c.authenticate(ctx, in, trusted); !known {
				return false
			}
		}
		if inside, is := c.inside(ctx, name, user, callee, customer); is {
			if number, err = inside, nil; inside.Application == store.ApplicationForward {
				err = c.engine.unlessBlocked(ctx, user) // the colleague's account pays, and may be another
			}
		}
		return err != nil
	})
	switch {
	case !known:
		return number, false
	case errors.Is(err, billing.ErrBlocked):
		c.refuse(in, refusal{status: 403, cause: store.CauseRefused, step: "number", detail: err.Error()})
		return number, false
	case errors.Is(err, billing.ErrUnknownNumber):
		c.refuse(in, refusal{status: 404, cause: store.CauseRefused, step: "number", detail: "not an access number"})
		return number, false
	case err != nil:
		c.broken(in, "number", err)
		return number, false
	}
	c.asserted, c.user = isAsserted(action, trusted, user), user
	c.step("number", ok, string(number.Application))
	return number, true
}

// rulesFor reads the call rules that decide about a request.
func (e *Engine) rulesFor(ctx context.Context, caller screening.Caller) (rules []store.CallRule, err error) {
	store.Confirm(ctx, func(ctx context.Context) bool {
		rules, err = e.config.Catalogue.ListCallRules(ctx)
		action, _ := screening.Decide(rules, caller)
		return err == nil && action != store.RuleTrust && action != store.RuleDigest
	})
	return rules, err
}

// screened is a request as call rules see it.
func (e *Engine) screened(from signaling.Origin, called telephone.Number) screening.Caller {
	return screening.Caller{Source: from.Source(), Transport: from.Transport(), Certified: from.Certified(), Called: called,
		Own: e.config.Own != nil && e.config.Own(from.Source().Addr())}
}

// inside is what a SIP user may call beside access numbers: a room of its account by its id, a user of its customer, and
// whatever its account's application takes.
func (c *call) inside(ctx context.Context, called, user string, callee store.SIPUser, of store.CustomerID) (store.AccessNumber, bool) {
	if user == "" {
		return store.AccessNumber{}, false
	}
	if room, rightful := c.engine.roomBy(ctx, called, user); rightful {
		return c.numberOf(room), true
	}
	if _, own := c.engine.userNamed(ctx, user); of == "" || own != of {
		number, programmed := c.engine.phonesNumber(ctx, user, readable(called))
		if programmed {
			c.row.From, c.row.To = user, number.Number
		}
		return number, programmed
	}
	c.row.From, c.row.To = user, callee.Username // whatever its From says
	return store.AccessNumber{Number: callee.Username, Application: store.ApplicationForward,
		Forwarding: store.Forwarding{AccountID: callee.AccountID, Contact: c.engine.addressOf(callee.Username)}}, true
}

// unlessBlocked returns billing.ErrBlocked if the account of a SIP user is blocked.
func (e *Engine) unlessBlocked(ctx context.Context, user string) error {
	caller, err := e.config.Catalogue.SIPUser(ctx, e.config.Realm, user)
	if err != nil {
		return err
	}
	return e.config.Billing.MayCallFree(ctx, caller.AccountID)
}

// numberOf stands for the access number of a caller who has named a room.
func (c *call) numberOf(room store.Room) store.AccessNumber {
	c.row.To = "room " + room.Name
	return store.AccessNumber{Application: store.ApplicationConference, CodeSpace: room.CodeSpace, RoomID: room.ID, Language: room.Language}
}

// password is what the digest credentials of a request are worth (RFC 3261 section 22).
type password struct {
	user      string
	record    store.SIPUser // if they are right
	right     bool
	malformed bool
	detail    string
	ruling    screening.Ruling
	challenge []signaling.Header // asks for others
}

// passwordOf checks credentials. Who has guessed too often is told that they are wrong, whatever they are.
func (e *Engine) passwordOf(ctx context.Context, r screening.Request, trusted bool) (password, error) {
	var verdict screening.Verdict
	var err error
	store.Confirm(ctx, func(ctx context.Context) bool {
		verdict, err = e.config.Challenger.Verify(ctx, r, e.config.Catalogue)
		return err == nil && verdict.Outcome == screening.Wrong
	})
	if err != nil {
		return password{}, err
	}
	login := screening.Login(e.config.Realm, verdict.Username, r.Source, trusted)
	p, stale := password{user: verdict.Username, detail: verdict.Outcome.String()}, verdict.Outcome == screening.Stale
	switch verdict.Outcome {
	case screening.Stale:
		// Of credentials sent twice, only right ones are stale: who is locked out is not to know.
		stale = verdict.Username == "" || !e.config.Guard.Locked(login)
	case screening.Accepted, screening.Wrong:
		if p.ruling = e.config.Guard.Judge(login, verdict.Outcome == screening.Accepted); p.ruling.Accepted {
			p.right, p.record = true, verdict.User
			return p, nil
		}
		if p.ruling.Ignored {
			p.detail = "too many wrong passwords"
		}
	case screening.Malformed:
		p.malformed = true
		return p, nil
	}
	for _, value := range e.config.Challenger.Challenges(r.Source, stale) {
		p.challenge = append(p.challenge, signaling.Header{Name: "WWW-Authenticate", Value: value})
	}
	return p, nil
}

// authenticate wants a password of the caller, and returns whose it is.
func (c *call) authenticate(ctx context.Context, in *signaling.Invite, trusted bool) (user string, known bool) {
	source := in.Source().Addr()
	p, err := c.engine.passwordOf(ctx, screening.Request{Authorization: in.Header("Authorization"), Method: "INVITE", URI: in.URI(), Source: source}, trusted)
	switch {
	case err != nil:
		c.broken(in, "digest", err)
		return "", false
	case p.right:
		c.step("digest", ok, p.user)
		return p.user, true
	case p.malformed:
		c.refuse(in, refusal{status: 400, cause: store.CauseRefused, step: "digest", detail: "unusable credentials"})
		return "", false
	}
	c.warnOfGuesses(p.ruling, "passwords", "user", readable(p.user), "source", source)
	c.refuse(in, refusal{status: 401, cause: store.CauseRefused, step: "digest", detail: p.detail, headers: p.challenge})
	return "", false
}
