package screening

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"hash"
	mathrand "math/rand/v2"
	"net/netip"
	"sync"
	"time"
)

// nonceID names a nonce: when it was made, in µs of the process's own time, and
// random bits, because several are made in one microsecond.
type nonceID struct {
	issued int64
	salt   [8]byte
}

const (
	idSize    = 16
	macSize   = 16 // 128 bits of HMAC-SHA-256 (RFC 2104 section 5 allows half)
	nonceSize = idSize + macSize
)

// Two spellings of one nonce would be two counts.
var strictBase64 = base64.RawURLEncoding.Strict()

// nonceKey signs nonces. It lives and dies with the process, so no nonce outlives
// the memory of how often it was used.
type nonceKey struct {
	mu      sync.Mutex
	mac     hash.Hash
	scratch [sha256.Size]byte // arguments of mac would escape to the heap
}

func newNonceKey() *nonceKey {
	key := make([]byte, sha256.Size)
	rand.Read(key) // never fails: it ends the program rather than be predictable
	return &nonceKey{mac: hmac.New(sha256.New, key)}
}

// issue makes the nonce for a caller at addr.
func (k *nonceKey) issue(addr netip.Addr, issued time.Duration) string {
	id := nonceID{issued: issued.Microseconds()}
	binary.BigEndian.PutUint64(id.salt[:], mathrand.Uint64()) // it only has to differ: the signature makes the nonce unpredictable
	var b [nonceSize]byte
	binary.BigEndian.PutUint64(b[:8], uint64(id.issued))
	copy(b[8:idSize], id.salt[:])
	mac := k.sign(b[:idSize], addr)
	copy(b[idSize:], mac[:])
	return base64.RawURLEncoding.EncodeToString(b[:])
}

// open returns the id of a nonce that this key made for addr.
func (k *nonceKey) open(nonce string, addr netip.Addr) (id nonceID, ok bool) {
	if len(nonce) != base64.RawURLEncoding.EncodedLen(nonceSize) {
		return id, false
	}
	b, err := strictBase64.DecodeString(nonce)
	if err != nil || len(b) != nonceSize {
		return id, false
	}
	if mac := k.sign(b[:idSize], addr); !hmac.Equal(b[idSize:], mac[:]) {
		return id, false
	}
	id.issued = int64(binary.BigEndian.Uint64(b[:8]))
	copy(id.salt[:], b[8:idSize])
	return id, true
}

// sign binds an id to an address. The port is left out: a caller behind a NAT may
// come back from another.
func (k *nonceKey) sign(id []byte, addr netip.Addr) [macSize]byte {
	a := addr.Unmap().WithZone("").As16()
	k.mu.Lock()
	defer k.mu.Unlock()
	k.mac.Reset()
	k.mac.Write(append(append(k.scratch[:0], id...), a[:]...))
	return [macSize]byte(k.mac.Sum(k.scratch[:0]))
}
