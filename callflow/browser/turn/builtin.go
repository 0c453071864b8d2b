package turn

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Keys returns the secrets of the built-in server, which all nodes have. The first one signs.
type Keys func() [][]byte

// User is whom credentials were issued to.
type User struct {
	Customer store.CustomerID
	Caller   string
}

// issue names the secret in the user name, because a TURN server must know the password before it can check a request.
func (k Keys) issue(u User, now time.Time) *Access {
	secret := k()[0]
	// The name may travel without TLS, so it has a pseudonym of the caller.
	name := fmt.Sprintf("%d:%s:%s:%s", now.Add(lasts).Unix(), keyID(secret), u.Customer, derive(secret, "caller", u.Caller)[:16])
	return &Access{Username: name, Credential: derive(secret, "password", name)}
}

// Password returns the password of a user name, unless that is malformed or has expired.
func (k Keys) Password(name string, now time.Time) (_ User, password string, ok bool) {
	fields := strings.Split(name, ":")
	expiry, err := strconv.ParseInt(fields[0], 10, 64)
	if len(fields) != 4 || err != nil || now.Unix() > expiry {
		return User{}, "", false
	}
	for _, secret := range k() {
		if keyID(secret) == fields[1] {
			return User{store.CustomerID(fields[2]), fields[3]}, derive(secret, "password", name), true
		}
	}
	return User{}, "", false
}

func keyID(secret []byte) string { return derive(secret, "key", "")[:8] }

func derive(secret []byte, purpose, text string) string {
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "TURN %s\x00%s", purpose, text)
	return hex.EncodeToString(mac.Sum(nil)[:16])
}
