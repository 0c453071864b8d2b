package auth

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

	"github.com/conclave-voice/conclave/internal/refusal"
)

// This file has the policy for portal passwords, hashes them with bcrypt, and verifies them.
//
// Verification is slow by design. A passwordVerifier checks one password at a time and pauses in between, so that anonymous requests
// cannot take CPU time from calls.

// minPasswordLength is the minimum length of a password, in characters.
const minPasswordLength = 10

// CheckPassword returns an error if a password is too easy to guess for a person with these names.
func CheckPassword(typed string, names ...string) error {
	text, err := precis.OpaqueString.String(typed)
	if err != nil {
		return refusal.Mark(fmt.Errorf("the password contains a character that cannot be typed; remove control characters"), "", "format")
	}
	if n := utf8.RuneCountInString(text); n < minPasswordLength {
		return refusal.Mark(fmt.Errorf("the password has %d characters; choose %d or more, such as four words", n, minPasswordLength),
			"", "min-length", "min", minPasswordLength)
	}
	different := map[rune]bool{}
	for _, char := range text {
		different[char] = true
	}
	if len(different) < minPasswordLength/2 {
		return refusal.Mark(fmt.Errorf("the password repeats a few characters; choose several words"), "", "weak-password")
	}
	for _, name := range names {
		if strings.EqualFold(text, name) {
			return refusal.Mark(fmt.Errorf("the password is the same as the name; choose another"), "", "weak-password")
		}
	}
	return nil
}

// HashPassword returns the stored form of a password.
func HashPassword(typed string) (string, error) {
	hash, err := bcrypt.GenerateFromPassword(passwordDigest(typed), bcrypt.DefaultCost)
	if err != nil {
		return "", fmt.Errorf("hash the password: %w", err)
	}
	return string(hash), nil
}

// passwordDigest maps a password to 43 characters, because bcrypt takes at most 72 bytes. It normalizes Unicode first
// (RFC 8265, section 4.2).
func passwordDigest(typed string) []byte {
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

// passwordVerifier checks passwords one at a time. Create it with NewVerifier.
type passwordVerifier struct{ turn chan struct{} }

func newPasswordVerifier() *passwordVerifier { return &passwordVerifier{make(chan struct{}, 1)} }

// Verify reports whether a password matches the hash. An empty hash matches nothing, but takes as long.
func (d *passwordVerifier) Verify(ctx context.Context, hash, typed string) (bool, error) {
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
	right := bcrypt.CompareHashAndPassword([]byte(hash), passwordDigest(typed)) == nil
	time.AfterFunc(pauseFactor*time.Since(began), func() { <-d.turn })
	return right && !none, nil
}
