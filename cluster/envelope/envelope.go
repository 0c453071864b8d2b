package envelope

import (
	"bytes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/crypto/chacha20poly1305"

	"github.com/conclave-voice/conclave/internal/fault"
)

const (
	// The versions begin neither JSON nor gzip, the formats of unencrypted data.
	versionPlain, versionCompressed = 1, 2

	headerLength = 1 + 4
	nonceEnd     = headerLength + chacha20poly1305.NonceSizeX
	// Overhead is how many bytes Seal adds at most.
	Overhead = nonceEnd + chacha20poly1305.Overhead
	// maxKeys bounds the keys in memory, retired ones included.
	maxKeys = 8
)

// ErrUnknownKey means that the data was encrypted with a key that this node does not have.
var ErrUnknownKey = errors.New("encrypted with an unknown key: the cluster's keys have been rotated")

// Sealer encrypts and decrypts. It is safe for concurrent use.
type Sealer struct {
	secrets    func() [][]byte
	compresses bool
	encoder    func() *zstd.Encoder
	decoder    func() *zstd.Decoder

	mu   sync.Mutex
	keys []key // the current one first; replaced, never changed
}

type key struct {
	secret []byte
	id     []byte
	aead   cipher.AEAD
}

// New makes a Sealer. secrets returns at least one, the current one first.
func New(secrets func() [][]byte) *Sealer {
	s := &Sealer{secrets: secrets, encoder: sync.OnceValue(newEncoder), decoder: sync.OnceValue(newDecoder)}
	s.refresh()
	return s
}

// NewCompressing makes a Sealer that compresses data before it encrypts it. Any Sealer opens the result.
func NewCompressing(secrets func() [][]byte) *Sealer {
	s := New(secrets)
	s.compresses = true
	return s
}

func derive(secret []byte) key {
	// Neither call can fail with these lengths.
	material, _ := hkdf.Key(sha256.New, secret, nil, "conclave raft envelope", chacha20poly1305.KeySize+headerLength-1)
	aead, _ := chacha20poly1305.NewX(material[:chacha20poly1305.KeySize])
	return key{secret: secret, id: material[chacha20poly1305.KeySize:], aead: aead}
}

// refresh returns the keys of the present secrets, followed by retired ones.
func (s *Sealer) refresh() []key {
	s.mu.Lock()
	defer s.mu.Unlock()
	secrets := s.secrets()
	same := func(k key, secret []byte) bool { return bytes.Equal(k.secret, secret) }
	if len(s.keys) >= len(secrets) && slices.EqualFunc(s.keys[:len(secrets)], secrets, same) {
		return s.keys
	}
	var keys []key
	for _, secret := range secrets {
		keys = append(keys, derive(secret))
	}
	for _, old := range s.keys {
		if len(keys) < maxKeys && !slices.ContainsFunc(keys, func(k key) bool { return same(k, old.secret) }) {
			keys = append(keys, old)
		}
	}
	s.keys = keys
	return keys
}

// Secrets returns the current secret, followed by the others that this process has seen.
func (s *Sealer) Secrets() (secrets [][]byte) {
	for _, k := range s.refresh() {
		secrets = append(secrets, k.secret)
	}
	return secrets
}

// Seal encrypts data. Open needs the same label.
func (s *Sealer) Seal(label string, data []byte) []byte {
	if fault.Planted(fault.StateUnsealed) {
		return data
	}
	k, version := s.refresh()[0], byte(versionPlain)
	if s.compresses {
		if smaller, ok := s.compress(data); ok {
			data, version = smaller, versionCompressed
		}
	}
	out := make([]byte, nonceEnd, len(data)+Overhead)
	out[0] = version
	copy(out[1:], k.id)
	rand.Read(out[headerLength:])
	return k.aead.Seal(out, out[headerLength:], data, authenticated(version, label))
}

// authenticated returns the cipher's additional data, so that a changed version is detected too.
func authenticated(version byte, label string) []byte {
	if version == versionPlain {
		return []byte(label)
	}
	return append([]byte{version}, label...)
}

// Open returns the data that was given to Seal.
func (s *Sealer) Open(label string, data []byte) ([]byte, error) {
	if !isSealed(data) {
		return data, nil
	}
	if len(data) < Overhead {
		return nil, fmt.Errorf("envelope of %d bytes is truncated", len(data))
	}
	for _, k := range s.refresh() {
		if !bytes.HasPrefix(data[1:], k.id) {
			continue
		}
		plain, err := k.aead.Open(nil, data[headerLength:nonceEnd], data[nonceEnd:], authenticated(data[0], label))
		if err != nil || data[0] == versionPlain {
			return plain, err
		}
		return s.decoder().DecodeAll(plain, nil)
	}
	return nil, ErrUnknownKey
}

// Current returns a cheap test of whether data has the current key. Other data should be sealed again.
func (s *Sealer) Current() func(data []byte) bool {
	id := s.refresh()[0].id
	return func(data []byte) bool {
		return isSealed(data) && bytes.HasPrefix(data[1:], id)
	}
}

func isSealed(data []byte) bool {
	return len(data) > 0 && (data[0] == versionPlain || data[0] == versionCompressed)
}
