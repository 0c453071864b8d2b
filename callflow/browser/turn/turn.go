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

// Servers are the node's configured TURN servers.
type Servers struct {
	URLs   []string
	Secret []byte
}

// Access is an RTCIceServer, as browsers take it.
type Access struct {
	URLs       []string `json:"urls"`
	Username   string   `json:"username"`
	Credential string   `json:"credential"`
}

// For returns one caller's credentials, or nil if there are no servers.
func (s *Servers) For(caller string, now time.Time) *Access {
	if s == nil {
		return nil
	}
	user := fmt.Sprint(now.Add(lasts).Unix(), ":", caller)
	mac := hmac.New(sha1.New, s.Secret)
	mac.Write([]byte(user))
	return &Access{s.URLs, user, base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}
