package provisioning

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"strings"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// token is the secret part of a device's URL. It is encoded as a whole, because a name's @ or $ has a meaning in phones' URLs.
type token struct {
	key      [16]byte
	username string
}

func (t token) encode() string {
	return base64.RawURLEncoding.EncodeToString(append(t.key[:], t.username...))
}

func parseToken(text string) (t token, ok bool) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	t.username = string(b[copy(t.key[:], b):])
	printable := !strings.ContainsFunc(t.username, func(r rune) bool { return r <= ' ' || r > '~' })
	return t, err == nil && printable && t.username != "" && len(t.username) <= store.MaxUsername
}

func (t token) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(t.key[:])            // the size is that of AES-128
	aead, _ := cipher.NewGCMWithRandomNonce(block) // the block is AES
	return aead
}

// open returns the user's device that the token is for, and its password.
func (t token) open(u store.SIPUser) (_ store.Device, password string, found bool) {
	aead := t.cipher()
	for _, d := range u.Devices.List() {
		if plain, err := aead.Open(nil, nil, d.Credential.Sealed, []byte(d.Credential.Tag)); err == nil {
			return d, string(plain), true
		}
	}
	return store.Device{}, "", false
}

// Issue returns a new credential for a device of a user, and the path of its URL. The password must be random.
func Issue(u store.SIPUser, vendor store.Vendor, password string) (c store.DeviceCredential, path string) {
	t := token{username: u.Username}
	rand.Read(t.key[:])
	c.Tag = store.NewDeviceTag()
	c.Sealed = t.cipher().Seal(nil, nil, []byte(password), []byte(c.Tag))
	c.HA1MD5, c.HA1SHA256 = screening.HA1(u.DeviceLogin(c.Tag), u.DigestRealm(), password)
	return c, Prefix + t.encode() + formats[vendor].urlSuffix
}
