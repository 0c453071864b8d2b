package turn

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"time"
)

// lasts is the lifetime of a credential. A server may ask for it again throughout the call.
const lasts = 24 * time.Hour

// Servers are the operator's TURN servers or, without URLs, the built-in one.
type Servers struct {
	URLs   []string
	Secret []byte
	Keys   Keys // of the built-in server
}

// Access is an RTCIceServer, as browsers take it.
type Access struct {
	URLs       []string `json:"urls,omitempty"`
	Username   string   `json:"username"`
	Credential string   `json:"credential"`
}

// Grant is what a page is told. At most one field is set.
type Grant struct {
	TURN *Access `json:"turn,omitempty"`
	// Relay is for the built-in server. It has no URLs, because only the page knows by which name and port it reaches the nodes.
	Relay *Access `json:"relay,omitempty"`
}

// For returns one caller's credentials. A nil Servers has none.
func (s *Servers) For(u User, now time.Time) Grant {
	if s == nil {
		return Grant{}
	}
	if len(s.URLs) == 0 {
		return Grant{Relay: s.Keys.issue(u, now)}
	}
	user := fmt.Sprint(now.Add(lasts).Unix(), ":", u.Caller)
	mac := hmac.New(sha1.New, s.Secret)
	mac.Write([]byte(user))
	return Grant{TURN: &Access{s.URLs, user, base64.StdEncoding.EncodeToString(mac.Sum(nil))}}
}
