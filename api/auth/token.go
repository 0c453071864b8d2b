package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// A secret is cv_ and 32 random bytes in base 62. The prefix lets secret scanners find one in source code.
const (
	secretPrefix = "cv_"
	secretDigits = 43 // 62^43 > 2^256
)

// NewSecret returns the secret of a new API token, session or link.
func NewSecret() string {
	var b [32]byte
	_, _ = rand.Read(b[:]) // it never fails (crypto/rand)
	digits := new(big.Int).SetBytes(b[:]).Text(62)
	return secretPrefix + strings.Repeat("0", secretDigits-len(digits)) + digits
}

// NewTokenSecret returns the secret of a new API token or session. That of a prefixed role names it, as in cv_account_…, so a
// release that does not know the role rejects the secret as malformed, and never takes the token for a customer's.
func NewTokenSecret(role store.TokenRole) string {
	return prefixOf(role) + strings.TrimPrefix(NewSecret(), secretPrefix)
}

var prefixedRoles = []store.TokenRole{store.TokenAccount, store.TokenReseller, store.TokenMember, store.TokenReceptionist}

func prefixOf(role store.TokenRole) string {
	if slices.Contains(prefixedRoles, role) {
		return secretPrefix + string(role) + "_"
	}
	return secretPrefix
}

// wellFormed reports whether NewSecret could have returned a secret. Others are rejected without a store query.
func wellFormed(secret string) bool { return wellFormedFor("", secret) }

// wellFormedFor is wellFormed for NewTokenSecret.
func wellFormedFor(role store.TokenRole, secret string) bool {
	digits, ok := strings.CutPrefix(secret, prefixOf(role))
	return ok && len(digits) == secretDigits &&
		strings.Trim(digits, "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

// HashToken returns the stored form of a secret: its SHA-256 in hex. 32 random bytes need neither a salt nor a slow hash.
func HashToken(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// TokenFinder looks up API tokens and sessions.
type TokenFinder interface {
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
}

// VerifyToken returns the owner of a secret. The error has status 401 if the token is unknown or has expired. Any other
// error is the store's.
func VerifyToken(ctx context.Context, tokens TokenFinder, now time.Time, secret string) (Caller, error) {
	unknown := problem.New(http.StatusUnauthorized,
		"the token is unknown or has expired; an operator creates tokens with: conclave tokens add")
	if !wellFormed(secret) && !slices.ContainsFunc(prefixedRoles, func(r store.TokenRole) bool { return wellFormedFor(r, secret) }) {
		return Caller{}, unknown
	}
	t, err := tokens.TokenByHash(ctx, HashToken(secret))
	switch {
	case errors.Is(err, store.ErrNotFound):
		return Caller{}, unknown
	case err != nil:
		return Caller{}, err
	case !t.ExpiresAt.IsZero() && !now.Before(t.ExpiresAt):
		return Caller{}, unknown
	case !wellFormedFor(t.Role, secret):
		return Caller{}, unknown // a replica that the previous release has written lacks what limits the token
	case t.Role != store.TokenOperator && t.Scope().CustomerID == "":
		return Caller{}, unknown // its scope would cover all customers
	}
	return ownerOf(t, secret), nil
}

func ownerOf(t store.APIToken, secret string) Caller {
	c := Caller{Name: t.Name, Token: t.ID, Role: t.Role, Scope: t.Scope(), Ceiling: t.Ceiling, Secret: secret,
		Since: t.CreatedAt, Until: t.ExpiresAt, userKey: t.UserKey}
	if t.PersonID != "" {
		c.Token, c.Person, c.Session = store.TokenID(t.PersonID), t.PersonID, t.ID
	}
	return c
}
