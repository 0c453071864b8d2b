package auth

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/conclave-voice/conclave/api/internal/qrcode"
)

// This file implements two-factor authentication: TOTP codes (RFC 6238) from an authenticator app, and the one-time recovery codes that
// replace them when the phone is lost.

const (
	totpStep = 30 // lifetime of a code, in seconds
	// totpDrift is the tolerated clock error of a phone, in steps.
	totpDrift = 1
	// recoveryCodes is the number of codes in a set. Each has recoveryBytes random bytes.
	recoveryCodes = 10
	recoveryBytes = 10
)

// totpSecret is the TOTP secret of an authenticator app.
type totpSecret struct {
	Text string   // for manual entry
	URL  string   // for an app on the same phone
	QR   []string // the URL as a QR code: a string per row, 1 for black and 0 for white
}

// newTOTPSecret generates a secret for an account.
func newTOTPSecret(account string) (s totpSecret, err error) {
	key, err := totp.Generate(totp.GenerateOpts{Issuer: "Conclave", AccountName: account})
	if err != nil {
		return s, fmt.Errorf("generate a TOTP secret: %w", err)
	}
	s = totpSecret{Text: key.Secret(), URL: key.URL()}
	s.QR, err = qrcode.Rows(s.URL)
	return s, err
}

// checkTOTP reports whether a code is valid now, and when it was generated. Pass that as last next time, so that no code is accepted twice.
func checkTOTP(secret, typed string, last int64, now time.Time) (made int64, ok bool) {
	typed = plainCode(typed)
	for at := now.Unix()/totpStep - totpDrift; at <= now.Unix()/totpStep+totpDrift; at++ {
		code, err := totp.GenerateCode(secret, time.Unix(at*totpStep, 0))
		if err == nil && code == typed && at > last {
			return at, true
		}
	}
	return last, false
}

// newRecoveryCodes generates recovery codes and the hashes to store.
func newRecoveryCodes() (codes, hashes []string) {
	for range recoveryCodes {
		var b [recoveryBytes]byte
		_, _ = rand.Read(b[:]) // it never fails (crypto/rand)
		text := strings.ToLower(base32.StdEncoding.EncodeToString(b[:]))
		codes = append(codes, text[:4]+"-"+text[4:8]+"-"+text[8:12]+"-"+text[12:])
		hashes = append(hashes, hashRecoveryCode(text))
	}
	return codes, hashes
}

// useRecoveryCode consumes a recovery code, and returns the remaining hashes.
func useRecoveryCode(typed string, hashes []string) (rest []string, ok bool) {
	i := slices.Index(hashes, hashRecoveryCode(plainCode(typed)))
	if i < 0 {
		return hashes, false
	}
	return slices.Delete(slices.Clone(hashes), i, i+1), true
}

// hashRecoveryCode needs neither salt nor stretching, because ten random bytes cannot be guessed.
func hashRecoveryCode(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// plainCode removes the separators from a typed code.
func plainCode(typed string) string {
	return strings.ToLower(strings.ReplaceAll(strings.Join(strings.Fields(typed), ""), "-", ""))
}
