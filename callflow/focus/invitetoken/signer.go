package invitetoken

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/store"
)

const (
	// Lifetime is that of a token. The INVITE follows at once.
	Lifetime = 30 * time.Second
	// Skew is the tolerated clock offset between nodes. A clock that is wrong by a minute should refuse no calls; security rests on tokens
	// being single-use.
	Skew = 90 * time.Second
	// maxHeader bounds the parsed header, in bytes; a token has about 500.
	maxHeader = 2048
)

// Reasons to refuse a forwarded call.
var (
	ErrMalformed  = errors.New("the inter-node token is malformed")
	ErrUnknownKey = errors.New("the inter-node token is signed with an unknown key")
	ErrForged     = errors.New("the inter-node token has an invalid signature")
	ErrTime       = errors.New("the inter-node token has expired, or is not valid yet: check the clocks")
	ErrOtherCall  = errors.New("the inter-node token is for another call")
	ErrOtherNode  = errors.New("the inter-node token is for another node")
	ErrReplayed   = errors.New("the inter-node token has been used before")
	ErrFull       = errors.New("the replay cache for inter-node tokens is full")
)

// Keys returns all accepted cluster keys, with the signing key first.
type Keys func() [][]byte

// Signer signs and verifies a node's inter-node INVITE tokens. It is safe for concurrent use.
type Signer struct {
	self  store.Place
	keys  Keys
	clock clockwork.Clock
	used  *used
}

var _ focus.InviteTokens = (*Signer)(nil)

// New returns the Signer of the node self.
func New(self store.Place, keys Keys, clock clockwork.Clock) *Signer {
	return &Signer{self: self, keys: keys, clock: clock, used: newUsed()}
}

// claims is a token's content. The receiver is its audience, and the sender its issuer.
type claims struct {
	jwt.RegisteredClaims
	Call store.CallID `json:"call"`
	// SIP is a hash of the INVITE's Call-ID: that may be long.
	SIP string `json:"sip"`
}

// Sign returns the token for an INVITE with this Call-ID.
func (h *Signer) Sign(of focus.InviteToken, sipCallID string) (string, error) {
	now := h.clock.Now()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims{
		RegisteredClaims: jwt.RegisteredClaims{
			Issuer: focus.NodeName(of.From), Audience: jwt.ClaimStrings{focus.NodeName(of.To)}, Subject: string(of.Participant), ID: rand.Text(),
			IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(Lifetime)),
		},
		Call: of.Call, SIP: digest(sipCallID),
	})
	key := h.keys()[0]
	token.Header["kid"] = keyID(key)
	signed, err := token.SignedString(key)
	if err != nil {
		return "", fmt.Errorf("sign the inter-node token: %w", err)
	}
	return signed, nil
}

// Verify checks and consumes the token of an INVITE with this Call-ID, so that it cannot be replayed.
func (h *Signer) Verify(header, sipCallID string) (focus.InviteToken, error) {
	var c claims
	if len(header) > maxHeader {
		return focus.InviteToken{}, ErrMalformed
	}
	parser := jwt.NewParser(jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()}), jwt.WithTimeFunc(h.clock.Now),
		jwt.WithLeeway(Skew), jwt.WithIssuedAt(), jwt.WithExpirationRequired(), jwt.WithStrictDecoding())
	if _, err := parser.ParseWithClaims(header, &c, h.key); err != nil {
		return focus.InviteToken{}, fmt.Errorf("%w (%w)", reason(err), err)
	}
	from, okFrom := place(c.Issuer)
	switch {
	case !okFrom || c.Subject == "" || c.ID == "" || c.IssuedAt == nil || c.ExpiresAt.Sub(c.IssuedAt.Time) > Lifetime:
		return focus.InviteToken{}, ErrMalformed
	case c.SIP != digest(sipCallID):
		return focus.InviteToken{}, ErrOtherCall
	case len(c.Audience) != 1 || c.Audience[0] != focus.NodeName(h.self):
		return focus.InviteToken{}, ErrOtherNode
	}
	if err := h.used.take(c.ID, c.ExpiresAt.Add(Skew), h.clock.Now()); err != nil {
		return focus.InviteToken{}, err
	}
	return focus.InviteToken{Participant: store.ParticipantID(c.Subject), Call: c.Call, From: from, To: h.self}, nil
}

// key finds the key that a token names.
func (h *Signer) key(t *jwt.Token) (any, error) {
	id, _ := t.Header["kid"].(string)
	for _, key := range h.keys() {
		if keyID(key) == id {
			return key, nil
		}
	}
	return nil, ErrUnknownKey
}

// reason translates a parser error.
func reason(err error) error {
	switch {
	case errors.Is(err, ErrUnknownKey):
		return ErrUnknownKey
	case errors.Is(err, jwt.ErrTokenSignatureInvalid):
		return ErrForged
	case errors.Is(err, jwt.ErrTokenExpired), errors.Is(err, jwt.ErrTokenUsedBeforeIssued), errors.Is(err, jwt.ErrTokenNotValidYet):
		return ErrTime
	}
	return ErrMalformed
}

// keyID identifies a key without revealing it.
func keyID(key []byte) string {
	sum := sha256.Sum256(append([]byte("conclave handover key id\x00"), key...))
	return hex.EncodeToString(sum[:4])
}

func digest(sipCallID string) string {
	sum := sha256.Sum256([]byte(sipCallID))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}
