package leg

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"strings"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// A leg's SRTP keys and its carrier's password are part of its state, which gets to the disks of the site. So they are sealed by a
// secret of the cluster.

// sealCache keeps a value's last ciphertext, because the state is compared each second and must not appear changed.
type sealCache struct{ last *sealedValue }

type sealedValue struct{ plain, secret, sealed []byte }

// seal returns nil if there is no value, or no other node.
func (s *sealCache) seal(c *Config, plain []byte) []byte {
	if c.ClusterKeys == nil || plain == nil {
		return nil
	}
	if secret := c.ClusterKeys()[0]; s.last == nil || !bytes.Equal(plain, s.last.plain) || !bytes.Equal(secret, s.last.secret) {
		s.last = &sealedValue{plain: plain, secret: secret}
		if aead, err := sealerOf(secret); err == nil {
			s.last.sealed = aead.Seal(nil, nil, plain, nil)
		}
	}
	return s.last.sealed
}

// Seal encrypts a secret for a checkpoint. It returns nil for nil, and outside a cluster.
func (c *Config) Seal(plain []byte) []byte { return new(sealCache).seal(c, plain) }

// Unseal decrypts a secret of a checkpoint.
func (c *Config) Unseal(sealed []byte) ([]byte, error) {
	for _, secret := range c.ClusterKeys() {
		aead, err := sealerOf(secret)
		if err != nil {
			return nil, err
		}
		if plain, err := aead.Open(nil, nil, sealed, nil); err == nil {
			return plain, nil
		}
	}
	return nil, errors.New("the cluster's keys have been rotated since the call began")
}

// sealed returns the leg's encrypted keys, or nil without keys or outside a cluster. The lock is held.
func (n *negotiation) sealed() []byte {
	l := n.leg
	if l.config.ClusterKeys == nil {
		return nil
	}
	return n.keys.seal(l.config, l.media.ExportKeys())
}

// inherit restores the SRTP keys from the checkpoint of a call that fails over.
func (t Takeover) inherit(sealed []byte) error {
	l := t.leg
	plain, err := l.config.Unseal(sealed)
	if err != nil {
		return err
	}
	return l.media.ImportKeys(plain)
}

// sealLogin returns nil for a leg without credentials. The lock is held.
func (n *negotiation) sealLogin(c *signaling.Credentials) []byte {
	if c == nil {
		return nil
	}
	return n.login.seal(n.leg.config, []byte(c.Username+"\n"+c.Password)) // a user name has no line break
}

func (t Takeover) unsealLogin(sealed []byte) (*signaling.Credentials, error) {
	plain, err := t.leg.config.Unseal(sealed)
	if err != nil {
		return nil, err
	}
	username, password, _ := strings.Cut(string(plain), "\n")
	return &signaling.Credentials{Username: username, Password: password}, nil
}

func sealerOf(secret []byte) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, secret, nil, "keys of calls", 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}
