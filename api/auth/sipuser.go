package auth

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

const (
	// RoleUser is the role of a signed-in SIP user. No stored token has it, and no Access level allows it.
	RoleUser store.TokenRole = "user"
	// UserSessionLifetime is short, because a SIP user's session is not stored, and so cannot be listed.
	UserSessionLifetime = 12 * time.Hour
	// userPrefix begins such a session's secret. VerifyToken rejects it as malformed, in this and in all earlier releases.
	userPrefix = secretPrefix + "user_"
)

// Directory finds SIP users and their accounts, also while the database is unavailable.
type Directory interface {
	Customer(ctx context.Context, s store.Scope, id store.CustomerID) (store.Customer, error)
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	SearchSIPUsers(ctx context.Context, s store.UserSearch) ([]store.SIPUser, error)
	ListCallRules(ctx context.Context) ([]store.CallRule, error)
}

// SIPUsers holds the dependencies for the sessions of SIP users.
type SIPUsers struct {
	Directory Directory
	Realm     string
	Mailboxes *mailbox.Mailboxes
	SignOuts  websession.SignOuts
	// Keys returns the secrets that all nodes share. The first one signs.
	Keys func() [][]byte
	// OnSignIn is like Config.OnSignIn.
	OnSignIn func(context.Context, store.SIPUser, store.CustomerID)
}

// sipUser is a user with its customer.
type sipUser struct {
	store.SIPUser
	customer store.CustomerID
}

// findOf is find for a user of a customer, whose name may lack the customer's SIP domain.
func (c SIPUsers) findOf(ctx context.Context, id store.CustomerID, name string) (u sipUser, found bool, err error) {
	isOwn := func(u sipUser) bool { return u.customer == id }
	if u, found, err = c.find(ctx, name, isOwn); found || err != nil {
		return u, found, err
	}
	customer, err := c.Directory.Customer(ctx, store.Scope{}, id)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return u, false, err
	}
	return c.find(ctx, store.QualifiedName(name, customer.Domain), isOwn)
}

// find returns the user of a name, and reports whether it exists and passes a check. The database confirms a replica's refusal,
// because the password may be new.
func (c SIPUsers) find(ctx context.Context, username string, check func(sipUser) bool) (u sipUser, passed bool, err error) {
	store.Confirm(ctx, func(ctx context.Context) bool {
		var account store.Account
		if u.SIPUser, err = c.Directory.SIPUser(ctx, c.Realm, username); err == nil {
			account, err = c.Directory.Account(ctx, store.Scope{}, u.AccountID)
		}
		u.customer = account.CustomerID
		passed = err == nil && check(u)
		return err == nil && !passed
	})
	if errors.Is(err, store.ErrNotFound) {
		return sipUser{}, false, nil
	}
	return u, passed, err
}

// admit refuses an address from which the user's phone could not register, because a call rule may be all that protects a weak password.
func (c SIPUsers) admit(ctx context.Context, from netip.Addr, username string) error {
	rules, err := c.Directory.ListCallRules(ctx)
	if err != nil {
		return fmt.Errorf("read the call rules: %w", err)
	}
	phone := screening.Caller{Source: netip.AddrPortFrom(from, 0), Called: telephone.Country{}.Read(username)}
	for _, phone.Transport = range []string{"udp", "tcp", "tls", "ws", "wss"} {
		if action, _ := screening.Decide(rules, phone); action != store.RuleRefuse {
			return nil
		}
	}
	return refusal.Mark(problem.New(http.StatusForbidden, "phones cannot register from your network; sign in from your phone's network"),
		"", "wrong-network")
}

// SignInUser checks a SIP user's password and, if its mailbox has one, the PIN. It returns the Set-Cookie header of a session.
// Wrong passwords and PINs count together with those of phones.
func (s *Service) SignInUser(ctx context.Context, in v1.SIPUserSignIn) (setCookie string, err error) {
	users, req := s.cfg.SIPUsers, requestOf(ctx)
	claimed := store.SIPUser{Username: store.QualifiedName(in.Username, ""), Realm: users.Realm}
	if err := users.admit(ctx, req.address, claimed.LocalName()); err != nil {
		return "", err
	}
	hash := in.PasswordHash
	if (hash == "") == (in.Password == "") {
		return "", problem.New(http.StatusUnprocessableEntity, "send either password or passwordHash")
	}
	if hash == "" {
		hash, _ = screening.HA1(claimed.LocalName(), claimed.DigestRealm(), in.Password)
	}
	u, right, err := users.find(ctx, claimed.Username, func(u sipUser) bool { return hmac.Equal([]byte(u.HA1MD5), []byte(hash)) })
	if err != nil {
		return "", err
	}
	if u.customer != "" {
		users.OnSignIn(ctx, u.SIPUser, u.customer)
	}
	login := screening.Login(users.Realm, claimed.Username, req.address, false)
	if err := s.judge(login, right, errUserPassword); err != nil {
		return "", err
	}
	if box := mailbox.Of(u.customer, u.SIPUser); users.Mailboxes.HasPIN(box) {
		if in.PIN == "" {
			return "", ErrCodeNeeded
		}
		owner := screening.ByUser(users.Realm, u.Username, req.address).AtMailbox(string(u.customer), u.Key(), u.Username)
		if err := s.judge(owner, !s.cfg.Guard.Locked(owner) && users.Mailboxes.IsPIN(box, in.PIN), errUserPIN); err != nil {
			return "", err
		}
	}
	until := s.now().Add(UserSessionLifetime).Truncate(time.Second)
	secret, err := users.sign(u, until)
	if err != nil {
		return "", err
	}
	req.caller, req.temporary = u.caller(secret, until), in.Temporary
	return req.sessionCookie(secret), nil
}

var (
	errUserPassword = refusal.Mark(problem.New(http.StatusUnauthorized, "the user name or the password is wrong"), "password", "wrong-user")
	errUserPIN      = refusal.Mark(problem.New(http.StatusUnauthorized, "the PIN is wrong"), "pin", "wrong-pin")
)

// judge reports a guess to the Guard, and returns an error unless it is accepted.
func (s *Service) judge(who screening.Guesser, right bool, wrong error) error {
	switch ruling := s.cfg.Guard.Judge(who, right); {
	case ruling.Ignored:
		return lockedOut()
	case !ruling.Accepted:
		return wrong
	}
	return nil
}

// userClaims are the content of a session. The subject is the user name.
type userClaims struct {
	jwt.RegisteredClaims
	// Credentials ends the session when the password, the customer or the owner of the name changes.
	Credentials []byte `json:"credentials"`
}

func (c SIPUsers) sign(u sipUser, until time.Time) (string, error) {
	key := c.Keys()[0]
	claims := userClaims{jwt.RegisteredClaims{ID: rand.Text(), Subject: u.Username, ExpiresAt: jwt.NewNumericDate(until)}, u.fingerprint(key)}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(signingKey(key))
	if err != nil {
		return "", fmt.Errorf("sign the session of a SIP user: %w", err)
	}
	return userPrefix + token, nil
}

// resume returns the owner of a session. A forged one is rejected without a query.
func (c SIPUsers) resume(ctx context.Context, secret string, now time.Time) (Caller, error) {
	var claims userClaims
	var accepted jwt.VerificationKeySet
	keys := c.Keys()
	for _, key := range keys {
		accepted.Keys = append(accepted.Keys, signingKey(key))
	}
	_, err := jwt.ParseWithClaims(strings.TrimPrefix(secret, userPrefix), &claims, func(*jwt.Token) (any, error) { return accepted, nil },
		jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Name}), jwt.WithExpirationRequired(),
		jwt.WithTimeFunc(func() time.Time { return now }), jwt.WithStrictDecoding()) // a sign-out knows only one spelling
	if err != nil {
		return Caller{}, sessionEnded()
	}
	u, unchanged, err := c.find(ctx, claims.Subject, func(u sipUser) bool {
		return slices.ContainsFunc(keys, func(key []byte) bool { return hmac.Equal(u.fingerprint(key), claims.Credentials) })
	})
	if err != nil {
		return Caller{}, err
	}
	caller := u.caller(secret, claims.ExpiresAt.UTC())
	if !unchanged || c.SignOuts.Has(u.Key(), caller.WebSession()) {
		return Caller{}, sessionEnded()
	}
	return caller, nil
}

// UserOfSession returns the customer and the store.SIPUser.Key of a SIP user's or an employee's session. For any other the key is empty.
func (c SIPUsers) UserOfSession(ctx context.Context, tokens TokenFinder, now time.Time, secret string) (store.CustomerID, string, error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	if strings.HasPrefix(secret, userPrefix) {
		who, err := c.resume(ctx, secret, now)
		return who.Scope.CustomerID, string(who.Token), err
	}
	who, err := VerifyToken(ctx, tokens, now, secret)
	return who.Scope.CustomerID, who.userKey, err
}

func (u sipUser) caller(secret string, until time.Time) Caller {
	return Caller{Name: u.Username, Token: store.TokenID(u.Key()), Role: RoleUser, SIPUser: u.Username, Secret: secret,
		Scope: store.Scope{CustomerID: u.customer, AccountID: u.AccountID}, Since: until.Add(-UserSessionLifetime), Until: until}
}

// fingerprint is keyed, so that a session does not help to guess the password.
func (u sipUser) fingerprint(key []byte) []byte {
	return derive(key, "SIP user credentials", string(u.customer), u.Key(), u.HA1SHA256)
}

func signingKey(key []byte) []byte { return derive(key, "SIP user session") }

func derive(key []byte, parts ...string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(strings.Join(parts, "\n")))
	return mac.Sum(nil)
}
