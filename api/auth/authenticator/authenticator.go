package authenticator

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"fmt"
	"image/color"
	"slices"
	"strings"
	"time"

	"github.com/boombuler/barcode/qr"
	"github.com/pquerna/otp/totp"
)

const (
	step = 30 // lifetime of a code, in seconds
	// drift is the tolerated clock error of a phone, in steps.
	drift = 1
	// recoveryCodes is the number of codes in a set. Each has recoveryBytes random bytes.
	recoveryCodes = 10
	recoveryBytes = 10
)

// Secret is the TOTP secret of an authenticator app.
type Secret struct {
	Text string   // for manual entry
	URL  string   // for an app on the same phone
	QR   []string // the URL as a QR code: a string per row, 1 for black and 0 for white
}

// New generates a secret for an account.
func New(account string) (s Secret, err error) {
	key, err := totp.Generate(totp.GenerateOpts{Issuer: "Conclave", AccountName: account})
	if err != nil {
		return s, fmt.Errorf("generate a TOTP secret: %w", err)
	}
	picture, err := qr.Encode(key.URL(), qr.M, qr.Auto)
	if err != nil {
		return s, fmt.Errorf("encode the TOTP QR code: %w", err)
	}
	s = Secret{Text: key.Secret(), URL: key.URL()}
	for y := range picture.Bounds().Dy() {
		var row strings.Builder
		for x := range picture.Bounds().Dx() {
			if picture.At(x, y) == color.Black {
				row.WriteByte('1')
			} else {
				row.WriteByte('0')
			}
		}
		s.QR = append(s.QR, row.String())
	}
	return s, nil
}

// Check reports whether a code is valid now, and when it was generated. Pass that as last next time, so that no code is accepted twice.
func Check(secret, typed string, last int64, now time.Time) (made int64, ok bool) {
	typed = plain(typed)
	for at := now.Unix()/step - drift; at <= now.Unix()/step+drift; at++ {
		code, err := totp.GenerateCode(secret, time.Unix(at*step, 0))
		if err == nil && code == typed && at > last {
			return at, true
		}
	}
	return last, false
}

// RecoveryCodes generates recovery codes and the hashes to store.
func RecoveryCodes() (codes, hashes []string) {
	for range recoveryCodes {
		var b [recoveryBytes]byte
		_, _ = rand.Read(b[:]) // it never fails (crypto/rand)
		text := strings.ToLower(base32.StdEncoding.EncodeToString(b[:]))
		codes = append(codes, text[:4]+"-"+text[4:8]+"-"+text[8:12]+"-"+text[12:])
		hashes = append(hashes, hash(text))
	}
	return codes, hashes
}

// Recover consumes a recovery code, and returns the remaining hashes.
func Recover(typed string, hashes []string) (rest []string, ok bool) {
	i := slices.Index(hashes, hash(plain(typed)))
	if i < 0 {
		return hashes, false
	}
	return slices.Delete(slices.Clone(hashes), i, i+1), true
}

// hash needs neither salt nor stretching, because ten random bytes cannot be guessed.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// plain removes the separators from a typed code.
func plain(typed string) string {
	return strings.ToLower(strings.ReplaceAll(strings.Join(strings.Fields(typed), ""), "-", ""))
}
