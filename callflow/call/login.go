package call

import (
	"crypto/sha256"
	"encoding/base64"

	"github.com/conclave-voice/conclave/store"
)

// Login is a SIP user as it was when its phone's call began. Its JSON is the format between nodes.
type Login struct {
	Account store.AccountID `json:"Account,omitempty"`
	// Digest changes with the user's name and password, and gives neither away. For a device it is the tag of its credential.
	Digest string `json:"Digest,omitempty"`
}

// SetLogin notes the SIP user whose phone has a call.
func (c *Call) SetLogin(u store.SIPUser) {
	c.Party.Login, c.Row.User = Login{u.AccountID, digestOf(u)}, u.Key()
}

// Holds reports whether a user still has the credentials with which the call began. That is assumed of a call without a Login.
func (l Login) Holds(u store.SIPUser) bool {
	for login := range u.Logins {
		if l.Digest == digestOf(login) {
			return true
		}
	}
	return l.Digest == ""
}

func digestOf(u store.SIPUser) string {
	if u.ByDevice != "" {
		return string(u.ByDevice)
	}
	sum := sha256.Sum256([]byte(u.HA1MD5 + u.HA1SHA256))
	return base64.RawStdEncoding.EncodeToString(sum[:6])
}
