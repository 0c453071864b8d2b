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
	step = 30 // seconds that a code is shown for
	// drift is how many steps the clock of a telephone may be wrong by.
	drift = 1
	// recoveryCodes are made at once, each of recoveryBytes random ones.
	recoveryCodes = 10
	recoveryBytes = 10
)

// Secret is what an app makes codes by.
type Secret struct {
	Text string   // as people can type it
	URL  string   // for an app on the same telephone
	QR   []string // the URL as a picture: a line for each row, with 1 for black and 0 for white
}

// New makes a secret for somebody's account.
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

// Check says whether a code is one of the secret's now, and when it was made: pass that as last the next time, for no
// code counts twice.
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

// RecoveryCodes makes new ones, and the hashes that are kept of them.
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

// Recover uses a recovery code up. It returns the hashes of the others.
func Recover(typed string, hashes []string) (rest []string, ok bool) {
	i := slices.Index(hashes, hash(plain(typed)))
	if i < 0 {
		return hashes, false
	}
	return slices.Delete(slices.Clone(hashes), i, i+1), true
}

// hash of a code needs neither salt nor time: nobody can guess ten random bytes.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// plain leaves out what people put between the letters of a code.
func plain(typed string) string {
	return strings.ToLower(strings.ReplaceAll(strings.Join(strings.Fields(typed), ""), "-", ""))
}
