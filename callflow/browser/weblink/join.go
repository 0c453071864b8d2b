package weblink

import (
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/store"
)

var (
	// ErrExpired means that the link was valid once.
	ErrExpired = errors.New("the link has expired")
	// ErrInvalid means that the link never was valid, or has been revoked.
	ErrInvalid = errors.New("the link is incomplete, or has been revoked")
)

// Join is the content of a join link.
type Join struct {
	Host  bool   // else it is a guest's
	Name  string // empty: the page asks for one
	Until time.Time
	ID    string // tells the links of namesakes apart for a ban; empty in a link without a name
	// Overtime keeps the link valid after Until, while a conference runs that was scheduled to end by then.
	Overtime bool
}

// Role returns the holder's role in a room.
func (l Join) Role(room store.Room) store.Role {
	if l.Host {
		return store.RoleModerator
	}
	return room.GuestRole
}

// Keys returns the secrets that verify links. The first one signs.
type Keys func() [][]byte

type joinClaims struct {
	jwt.RegisteredClaims
	Host     bool   `json:"host,omitempty"`
	Name     string `json:"name,omitempty"`
	Overtime bool   `json:"overtime,omitempty"`
}

// WatchPath is the page that a link to a recording opens.
const WatchPath = "/watch/"

// JoinPath is where a room's page is. It asks for the access code.
func JoinPath(room store.RoomID) string { return "/join/" + string(room) }

// JoinPathWithCode is the path of a link that carries an access code instead of a token.
func JoinPathWithCode(room store.RoomID, code string) string { return JoinPath(room) + "#" + code }

// IsCode reports whether a link carries an access code. Codes can be guessed, so they must be checked like those that callers enter.
func IsCode(token string) bool { return token != "" && strings.Trim(token, "0123456789") == "" }

// Sign makes the path of a link. The token is behind the number sign, so that no proxy logs it.
func (k Keys) Sign(room store.Room, l Join) (string, error) {
	c := joinClaims{jwt.RegisteredClaims{ExpiresAt: jwt.NewNumericDate(l.Until), ID: l.ID}, l.Host, l.Name, l.Overtime}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString(joinKey(k()[0], room, l.Host))
	if err != nil {
		return "", fmt.Errorf("sign a link: %w", err)
	}
	return JoinPath(room.ID) + "#" + token, nil
}

// Verify reads the token of a link to a room. With ErrExpired it returns the content too, whose signature is valid.
func (k Keys) Verify(room store.Room, token string, now time.Time) (Join, error) {
	var c joinClaims
	err := k.Parse(token, &c, now, func(secret []byte) []byte { return joinKey(secret, room, c.Host) })
	if err != nil && !errors.Is(err, ErrExpired) {
		return Join{}, err
	}
	return Join{c.Host, c.Name, c.ExpiresAt.UTC(), c.ID, c.Overtime}, err
}

// Admit is Verify that honours Join.Overtime. runsLate is focus.Service.RunsLate.
func (k Keys) Admit(room store.Room, token string, now time.Time, runsLate func(*store.Room, time.Time) bool) (Join, error) {
	link, err := k.Verify(room, token, now)
	if errors.Is(err, ErrExpired) && link.Overtime && runsLate(&room, link.Until) {
		return link, nil
	}
	return link, err
}

// Parse reads a token into c, and then checks it with the key derived from each secret. It fails with ErrExpired or ErrInvalid.
func (k Keys) Parse(token string, c jwt.Claims, now time.Time, derive func(secret []byte) []byte) error {
	_, err := jwt.ParseWithClaims(token, c, func(*jwt.Token) (any, error) {
		var keys jwt.VerificationKeySet
		for _, secret := range k() {
			keys.Keys = append(keys.Keys, derive(secret))
		}
		return keys, nil
	}, jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Name}), jwt.WithExpirationRequired(),
		jwt.WithTimeFunc(func() time.Time { return now }))
	switch {
	case errors.Is(err, jwt.ErrTokenExpired):
		return ErrExpired
	case err != nil:
		return ErrInvalid
	}
	return nil
}

func joinKey(secret []byte, room store.Room, host bool) []byte {
	code := room.GuestCode
	if host {
		code = room.HostCode
	}
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "join link\n%s\n%t\n%s", room.ID, host, code)
	return mac.Sum(nil)
}
