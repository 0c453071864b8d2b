package auth

import (
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/store"
)

// Caller is the authenticated sender of a request.
type Caller struct {
	// Name is that of the token, the person or the SIP user. It appears in histories, ledgers and logs.
	Name string
	// Token is empty for a local caller. For a person it is the person's id, which is the same in every session.
	Token store.TokenID
	Role  store.TokenRole
	// Scope must be passed to every store call, so that other customers' objects are not found.
	Scope store.Scope
	// Ceiling is that of a reseller.
	Ceiling store.Ceiling
	// Secret is forwarded to other nodes that execute the request. It is empty for a local caller.
	Secret string
	// Since and Until are the token's lifetime. Until is zero if it does not expire.
	Since, Until time.Time
	// Person and Session are set if the token is the session of a portal user.
	Person  store.PersonID
	Session store.TokenID
	// SIPUser is the name of the SIP user as which the caller acts. It is set if, and only if, the role is RoleUser.
	SIPUser string

	userKey string // see store.Employment
}

// Administers reports whether the caller sets up accounts and SIP users within its scope: it is an operator or a reseller.
func (c Caller) Administers() bool {
	return c.Role == store.TokenOperator || c.Role == store.TokenReseller
}

// Actor returns the caller as package rights knows it. In the scope of its own rooms, a receptionist is a member.
func (c Caller) Actor() rights.Actor {
	if c.Scope.Owner() != "" {
		return rights.Actor{Role: rights.Member, UserKey: c.userKey}
	}
	actor := rights.Actor{Role: rights.RoleOf(c.Role), Account: c.Scope.AccountID}
	if actor.IsEmployee() || c.Role == RoleUser { // a manager's phone neither limits its commands nor pays for them
		actor.UserKey = c.userKey
	}
	return actor
}

// HasPhone reports whether the caller is a person who is linked to a SIP user.
func (c Caller) HasPhone() bool { return c.userKey != "" }

// TokenHash returns the stored form of the caller's API token. It is empty for a session and for a local caller.
func (c Caller) TokenHash() string {
	if c.Secret == "" || c.Person != "" || c.Role == RoleUser {
		return ""
	}
	return HashToken(c.Secret)
}

// WebSession identifies the session of a person or a SIP user.
func (c Caller) WebSession() websession.Session {
	return websession.Session{Hash: HashToken(c.Secret), Customer: c.Scope.CustomerID, Until: c.Until, Stored: c.Session != ""}
}

// maxUserAgent bounds the characters of a User-Agent that a session records.
const maxUserAgent = 200

// request is the authentication state of one HTTP request.
type request struct {
	caller    Caller
	address   netip.Addr
	userAgent string
	origin    string
	https     bool // the browser uses HTTPS, possibly to a proxy in front of this node
	temporary bool // a new session's cookie ends with the browser
}

type requestKey struct{}

// NewContext prepares the context of a request. The returned Caller is zero until the request is authenticated, which for a
// sign-in happens in its handler; middleware can read it afterwards.
func NewContext(ctx context.Context, r *http.Request) (context.Context, *Caller) {
	from, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero address matches no other client's
	origin := r.Header.Get("Origin")
	state := &request{address: from.Addr().Unmap(), userAgent: problem.Truncate(r.UserAgent(), maxUserAgent), origin: origin,
		https: r.TLS != nil || strings.HasPrefix(origin, "https://")}
	return context.WithValue(ctx, requestKey{}, state), &state.caller
}

func requestOf(ctx context.Context) *request {
	if state, ok := ctx.Value(requestKey{}).(*request); ok {
		return state
	}
	return &request{}
}

// CallerOf returns the sender of a request. Without an authenticated one it returns a caller with no role, who can see nothing.
func CallerOf(ctx context.Context) Caller {
	if c := requestOf(ctx).caller; c.Role != "" {
		return c
	}
	return Caller{Name: "nobody", Scope: store.Scope{CustomerID: "nobody"}}
}
