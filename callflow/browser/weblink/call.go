package weblink

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/store"
)

// callPathPrefix has the token behind the number sign, so that no proxy logs it.
const callPathPrefix = "/phone/#link="

// Call is the content of a link. Its JSON is part of the token, which the page reads too.
type Call struct {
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

type callClaims struct {
	jwt.RegisteredClaims
	Call
}

// SignCall returns the path of a link.
func SignCall(keys Keys, l Call) (string, error) {
	c := callClaims{jwt.RegisteredClaims{ExpiresAt: jwt.NewNumericDate(l.Until)}, l}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString(callKey(keys()[0]))
	if err != nil {
		return "", fmt.Errorf("sign a call link: %w", err)
	}
	return callPathPrefix + token, nil
}

// VerifyCall reads a token, or returns ErrExpired or ErrInvalid. The caller must still compare the customer, the version
// and the target with the stored ones.
func VerifyCall(keys Keys, token string, now time.Time) (Call, error) {
	var c callClaims
	err := keys.Parse(token, &c, now, callKey)
	if err != nil {
		return Call{}, err
	}
	c.Until = c.ExpiresAt.UTC()
	return c.Call, nil
}

func callKey(secret []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("call link"))
	return mac.Sum(nil)
}

// Catalogue is the stored data that links depend on.
type Catalogue interface {
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	Room(ctx context.Context, s store.Scope, id store.RoomID) (store.Room, error)
}

// CallVersion returns that of a customer's valid links.
func CallVersion(ctx context.Context, c Catalogue, customer store.CustomerID) (int, error) {
	office, err := c.Office(ctx, customer)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	return office.CallLinkVersion, err
}

// NumberOwner returns the customer of an access number or of its dedicated room. It is empty for a shared number.
func NumberOwner(ctx context.Context, c Catalogue, n dialplan.Handler) (store.CustomerID, error) {
	if n.CustomerID != "" || n.RoomID == "" {
		return n.CustomerID, nil
	}
	room, err := c.Room(ctx, store.Scope{}, n.RoomID)
	return room.CustomerID, err
}
