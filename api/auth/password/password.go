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

// minLength is the minimum length of a password, in characters.
const minLength = 10

// Check returns an error if a password is too easy to guess for a person with these names.
func Check(typed string, names ...string) error {
	text, err := precis.OpaqueString.String(typed)
	if err != nil {
		return fmt.Errorf("the password contains a character that cannot be typed; remove control characters")
	}
	if n := utf8.RuneCountInString(text); n < minLength {
		return fmt.Errorf("the password has %d characters; choose %d or more, such as four words", n, minLength)
	}
	different := map[rune]bool{}
	for _, char := range text {
		different[char] = true
	}
	if len(different) < minLength/2 {
		return fmt.Errorf("the password repeats a few characters; choose several words")
	}
	for _, name := range names {
		if strings.EqualFold(text, name) {
			return fmt.Errorf("the password is the same as the name; choose another")
		}
	}
	return nil
}

// Hash returns the stored form of a password.
func Hash(typed string) (string, error) {
	hash, err := bcrypt.GenerateFromPassword(digest(typed), bcrypt.DefaultCost)
	if err != nil {
		return "", fmt.Errorf("hash the password: %w", err)
	}
	return string(hash), nil
}

// digest maps a password to 43 characters, because bcrypt takes at most 72 bytes. It normalizes Unicode first (RFC 8265, section 4.2).
func digest(typed string) []byte {
	if text, err := precis.OpaqueString.String(typed); err == nil {
		typed = text
	}
	sum := sha256.Sum256([]byte("conclave " + typed)) // the prefix defeats plain hashes leaked elsewhere
	return []byte(base64.RawStdEncoding.EncodeToString(sum[:]))
}

// dummyHash matches no password, and takes as long to compare as a real hash.
var dummyHash = sync.OnceValue(func() string {
	hash, _ := bcrypt.GenerateFromPassword(make([]byte, sha256.Size), bcrypt.DefaultCost) // fails only for a long password
	return string(hash)
})

// pauseFactor is the pause after a comparison, as a multiple of its duration.
const pauseFactor = 3

// Verifier checks passwords one at a time. Create it with NewVerifier.
type Verifier struct{ turn chan struct{} }

// NewVerifier returns a Verifier.
func NewVerifier() *Verifier { return &Verifier{make(chan struct{}, 1)} }

// Verify reports whether a password matches the hash. An empty hash matches nothing, but takes as long.
func (d *Verifier) Verify(ctx context.Context, hash, typed string) (bool, error) {
	none := hash == ""
	if none {
		hash = dummyHash()
	}
	select {
	case d.turn <- struct{}{}:
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	began := time.Now()
	right := bcrypt.CompareHashAndPassword([]byte(hash), digest(typed)) == nil
	time.AfterFunc(pauseFactor*time.Since(began), func() { <-d.turn })
	return right && !none, nil
}
