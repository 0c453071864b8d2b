package password

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/bcrypt"
	"golang.org/x/text/secure/precis"
)

// least is how many letters a password has at least.
const least = 10

// Check says why a password is too easy to guess for who has these names, or nil.
func Check(typed string, names ...string) error {
	text, err := precis.OpaqueString.String(typed)
	if err != nil {
		return fmt.Errorf("the password contains a character that cannot be typed; remove control characters")
	}
	if n := utf8.RuneCountInString(text); n < least {
		return fmt.Errorf("the password has %d characters; choose %d or more, such as four words", n, least)
	}
	different := map[rune]bool{}
	for _, letter := range text {
		different[letter] = true
	}
	if len(different) < least/2 {
		return fmt.Errorf("the password repeats a few characters; choose several words")
	}
	for _, name := range names {
		if strings.EqualFold(text, name) {
			return fmt.Errorf("the password is the same as the name; choose another")
		}
	}
	return nil
}

// Hash is what is kept of a password.
func Hash(typed string) (string, error) {
	hash, err := bcrypt.GenerateFromPassword(digest(typed), bcrypt.DefaultCost)
	if err != nil {
		return "", fmt.Errorf("hash the password: %w", err)
	}
	return string(hash), nil
}

// digest makes any password one of 43 letters, for bcrypt takes no more than 72 octets. The same letters are the same
// password, however a keyboard sends them (RFC 8265, section 4.2).
func digest(typed string) []byte {
	if text, err := precis.OpaqueString.String(typed); err == nil {
		typed = text
	}
	sum := sha256.Sum256([]byte("conclave " + typed)) // not that of the password alone, which others may have lost
	return []byte(base64.RawStdEncoding.EncodeToString(sum[:]))
}

// nobodys is the hash of no password: to look at it takes as long as at another.
var nobodys = sync.OnceValue(func() string {
	hash, _ := bcrypt.GenerateFromPassword(make([]byte, sha256.Size), bcrypt.DefaultCost) // only a long one fails
	return string(hash)
})

// rest is how much longer than a look nobody else's password is looked at.
const rest = 3

// Desk looks at passwords. Make one with NewDesk.
type Desk struct{ turn chan struct{} }

// NewDesk makes one.
func NewDesk() *Desk { return &Desk{make(chan struct{}, 1)} }

// Right says whether a password has the hash. That takes as long if there is none, and nothing is right then.
func (d *Desk) Right(ctx context.Context, hash, typed string) (bool, error) {
	none := hash == ""
	if none {
		hash = nobodys()
	}
	select {
	case d.turn <- struct{}{}:
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	began := time.Now()
	right := bcrypt.CompareHashAndPassword([]byte(hash), digest(typed)) == nil
	time.AfterFunc(rest*time.Since(began), func() { <-d.turn })
	return right && !none, nil
}
