package screening

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// Users looks up password hashes.
type Users interface {
	// SIPUser returns store.ErrNotFound for a name that it does not know.
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
}

// ChallengerConfig configures digest challenges.
type ChallengerConfig struct {
	// Realm is shown to users and is part of their hashes, so changing it invalidates all passwords. Printable ASCII without " and \.
	Realm string
	// NonceLife is how long a nonce may be used: at least 1 s. Longer saves round
	// trips; it does not weaken anything, since each count is good only once.
	NonceLife time.Duration
	// MaxNonces bounds the remembered nonces in use, about 100 bytes each. Beyond it, the callers with the oldest are challenged again.
	MaxNonces int
	// Algorithms are offered in this order: "SHA-256", "MD5" or both. RFC 8760 wants both, the stronger first. But a phone without SHA-256
	// may fail when it is offered (baresip 1.0), or read only the first challenge (SIPp 3.6).
	Algorithms []string
}

// DefaultChallengerConfig allows 65,536 nonces (7 MB) of five minutes, and offers the algorithm that every phone supports.
func DefaultChallengerConfig(realm string) ChallengerConfig {
	return ChallengerConfig{Realm: realm, NonceLife: 5 * time.Minute, MaxNonces: 65536, Algorithms: []string{"MD5"}}
}

// Challenger is the server side of digest authentication. It is safe for concurrent
// use. A nonce is good only at the Challenger that made it: a caller whose next
// request lands at another node is challenged there, with stale=true, and does not
// notice.
type Challenger struct {
	config ChallengerConfig
	domain string // see In
	key    *nonceKey
	counts *counts
	clock  clockwork.Clock
	start  time.Time // nonce times count from here, by the monotonic clock

	tickets Tickets // may be nil
}

// NewChallenger makes a Challenger with a key of its own.
func NewChallenger(c ChallengerConfig, clock clockwork.Clock) (*Challenger, error) {
	switch {
	case c.Realm == "" || strings.ContainsFunc(c.Realm, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }):
		return nil, fmt.Errorf(`digest realm %q: write printable ASCII without " and \, such as the service's domain`, c.Realm)
	case c.NonceLife < time.Second:
		return nil, fmt.Errorf("digest nonce lifetime %v: it must be at least 1s", c.NonceLife)
	case c.MaxNonces < 1:
		return nil, fmt.Errorf("digest nonce cache size %d: it must be at least 1", c.MaxNonces)
	case len(c.Algorithms) == 0:
		return nil, fmt.Errorf("digest algorithms: none; name SHA-256, MD5 or both")
	}
	for _, name := range c.Algorithms {
		if !slices.ContainsFunc(algorithms[:], func(a algorithm) bool { return a.name == name }) {
			return nil, fmt.Errorf("digest algorithm %q: name SHA-256, MD5 or both", name)
		}
	}
	return &Challenger{config: c, key: newNonceKey(), counts: newCounts(c.MaxNonces), clock: clock, start: clock.Now()}, nil
}

// Challenges returns the values of the WWW-Authenticate (or Proxy-Authenticate)
// headers for a caller at source, in the order to send them: a client takes the
// first that it understands (RFC 8760 section 2.4).
func (c *Challenger) Challenges(source netip.Addr, stale bool) []string {
	nonce := c.key.issue(source, c.clock.Since(c.start))
	staleParam := ""
	if stale {
		staleParam = "stale=true, "
	}
	values := make([]string, 0, len(c.config.Algorithms))
	for _, name := range c.config.Algorithms {
		values = append(values, `Digest realm="`+c.digestRealm()+`", nonce="`+nonce+`", `+staleParam+"algorithm="+name+`, qop="auth"`)
	}
	return values
}

// Outcome is the result of checking credentials.
type Outcome uint8

const (
	Missing   Outcome = iota // none for this realm: challenge
	Accepted                 // the caller is Verdict.User
	Stale                    // old, used or not ours: challenge with stale=true; says nothing about the password
	Wrong                    // no such user, or not their password: challenge, and count a failure
	Malformed                // not digest credentials that can be checked: 400
	// Void is a ticket that does not hold: challenge. It cannot be guessed, so it must not lock its user's other phones out.
	Void
	// Revoked is the same for the credential of a device.
	Revoked
)

// Refuses reports whether the credentials do not match the user, which a newer version of the user may change.
func (o Outcome) Refuses() bool { return o == Wrong || o == Void || o == Revoked }

func (o Outcome) String() string {
	return [...]string{"missing", "accepted", "stale", "wrong", "malformed", "void ticket", "revoked device"}[o]
}

// Verdict is the result of Verify.
type Verdict struct {
	Outcome Outcome
	User    store.SIPUser // if Accepted, else zero
	// Username is the claimed name, for the guard and the trace. It is set if Accepted or Wrong, or if the password was right but the
	// count reused. It is the caller's text, at most maxName bytes.
	Username string
}

// Request holds the parts of a SIP request that Verify needs.
type Request struct {
	Authorization []string // values of the Authorization or Proxy-Authorization headers
	Method        string
	URI           string // the Request-URI, verbatim
	Source        netip.Addr
}

// Verify checks the credentials of a request. An error means that the user lookup failed: respond with 503. A wrong password and an
// unknown user get the same result for the same work. Wrong is returned only for a caller who has received a response at its source
// address, so a forged address cannot lock its owner out.
func (c *Challenger) Verify(ctx context.Context, r Request, users Users) (Verdict, error) {
	given, outcome := parseCredentials(r.Authorization, c.digestRealm())
	if given == nil {
		return Verdict{Outcome: outcome}, nil
	}
	given.Username = store.QualifiedName(given.Username, c.domain)
	if !slices.Contains(c.config.Algorithms, given.algorithm.name) {
		return Verdict{Outcome: Missing}, nil // the algorithm was not offered
	}
	if !sameUser(given.URI, r.URI) {
		return Verdict{Outcome: Malformed}, nil
	}
	id, ok := c.key.open(given.Nonce, r.Source)
	if !ok || c.clock.Since(c.start)-time.Duration(id.issued)*time.Microsecond >= c.config.NonceLife {
		return Verdict{Outcome: Stale}, nil
	}
	if given.ticket != "" {
		user, valid, err := c.ticketHolder(ctx, r.Method, given, users)
		switch {
		case !valid:
			return Verdict{Outcome: Void}, err
		case !c.counts.use(id, given.count):
			return Verdict{Outcome: Stale}, nil
		}
		return Verdict{Outcome: Accepted, User: user, Username: user.Username}, nil
	}
	user, err := users.SIPUser(ctx, c.config.Realm, given.Username)
	known := err == nil
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return Verdict{}, fmt.Errorf("digest: look up the user: %w", err)
	}
	if given.device != "" {
		return c.verifyDevice(user, r.Method, given, id), nil
	}
	verdict := Verdict{Outcome: Wrong, Username: strings.Clone(given.Username)}
	ha1 := given.algorithm.ha1(user)
	if len(ha1) != given.algorithm.hexSize { // unknown, or a user without such a hash
		known, ha1 = false, strings.Repeat("0", given.algorithm.hexSize)
	}
	right := given.proves(ha1, r.Method)
	switch {
	case !known || !right:
	case !c.counts.use(id, given.count):
		// Right but used before: a replay, or a client that does not count. Neither
		// is a guess.
		verdict.Outcome = Stale
	default:
		verdict.Outcome, verdict.User = Accepted, user
	}
	return verdict, nil
}

// IsAnswered reports whether a request has credentials for the challenger's realm, right or wrong.
func (c *Challenger) IsAnswered(authorization []string) bool {
	given, _ := parseCredentials(authorization, c.digestRealm())
	return given != nil
}
