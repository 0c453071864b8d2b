package calllink

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/callflow/browser/joinlink"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/store"
)

// pathPrefix has the token behind the number sign, so that no proxy logs it.
const pathPrefix = "/phone/#link="

// Link is the content of a link. Its JSON is part of the token, which the page reads too.
type Link struct {
	// ID is that of its store.CallLink. A link that was made by, or beside, an earlier release has none.
	ID       store.CallLinkID `json:"id,omitempty"`
	Customer store.CustomerID `json:"customer"`
	// Version is the customer's store.Office.CallLinkVersion at the time of signing.
	Version int `json:"version,omitempty"`
	// To is an access number, or the name of a user or a group if User or Group is set.
	To    string `json:"to"`
	User  bool   `json:"user,omitempty"`
	Group bool   `json:"group,omitempty"`
	// Target is the id of the number or the group, or the user's key, so that a link does not pass to a later one of the same name.
	Target string `json:"target"`
	// Name is what the page shows instead of To.
	Name  string    `json:"name,omitempty"`
	Until time.Time `json:"-"`
}

type claims struct {
	jwt.RegisteredClaims
	Link
}

// Sign returns the path of a link.
func Sign(keys joinlink.Keys, l Link) (string, error) {
	c := claims{jwt.RegisteredClaims{ExpiresAt: jwt.NewNumericDate(l.Until)}, l}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString(keyOf(keys()[0]))
	if err != nil {
		return "", fmt.Errorf("sign a call link: %w", err)
	}
	return pathPrefix + token, nil
}

// Verify reads a token, or returns joinlink.ErrExpired or joinlink.ErrInvalid. The caller must still compare the customer, the version
// and the target with the stored ones.
func Verify(keys joinlink.Keys, token string, now time.Time) (Link, error) {
	var c claims
	err := keys.Parse(token, &c, now, keyOf)
	if err != nil {
		return Link{}, err
	}
	c.Until = c.ExpiresAt.UTC()
	return c.Link, nil
}

func keyOf(secret []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("call link"))
	return mac.Sum(nil)
}

// Catalogue is the stored data that links depend on.
type Catalogue interface {
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
}

// Version returns that of a customer's valid links.
func Version(ctx context.Context, c Catalogue, customer store.CustomerID) (int, error) {
	office, err := c.Office(ctx, customer)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	return office.CallLinkVersion, err
}

// Owner returns the customer of an access number or of its dedicated room. It is empty for a shared number.
func Owner(ctx context.Context, c Catalogue, n dialplan.Handler) (store.CustomerID, error) {
	if n.CustomerID != "" || n.RoomID == "" {
		return n.CustomerID, nil
	}
	room, err := c.Room(ctx, store.Scope{}, n.RoomID)
	return room.CustomerID, err
}
