package websession

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// Tokens finds the sessions of people. replica.Reader implements it.
type Tokens interface {
	TokenByHash(ctx context.Context, hash string) (store.APIToken, error)
}

// Tickets implements screening.Tickets.
type Tickets struct {
	// Keys returns the secrets that all nodes share.
	Keys     func() [][]byte
	Tokens   Tokens
	SignOuts SignOuts
	Clock    clockwork.Clock
}

// Issue returns a session's ticket for a user, and its password under one of the nodes' keys.
func Issue(key []byte, u store.SIPUser, s Session) (ticket, password string) {
	ticket = fmt.Sprintf("%d.%t.%s.%s", s.Until.Unix(), s.Stored, s.Hash, s.Customer)
	return ticket, passwordOf(key, u, ticket)
}

func parse(ticket string) (s Session, ok bool) {
	var until int64
	_, err := fmt.Sscan(strings.ReplaceAll(ticket, ".", " "), &until, &s.Stored, &s.Hash, &s.Customer)
	s.Until = time.Unix(until, 0)
	return s, err == nil
}

// passwordOf changes with the user's own password and account, and with the owner of its name.
func passwordOf(key []byte, u store.SIPUser, ticket string) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(strings.Join([]string{"softphone ticket", u.Key(), string(u.AccountID), u.HA1SHA256, ticket}, "\n")))
	return hex.EncodeToString(mac.Sum(nil))
}

// Passwords returns one for each key.
func (t Tickets) Passwords(u store.SIPUser, ticket string) (all []string) {
	for _, key := range t.Keys() {
		all = append(all, passwordOf(key, u, ticket))
	}
	return all
}

// Valid reports whether a ticket's session still lasts.
func (t Tickets) Valid(ctx context.Context, u store.SIPUser, ticket string) (bool, error) {
	s, ok := parse(ticket)
	if !ok || !t.Clock.Now().Before(s.Until) {
		return false, nil
	}
	if !s.Stored {
		return !t.SignOuts.Has(u.Key(), s), nil
	}
	_, err := t.Tokens.TokenByHash(ctx, s.Hash)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}
