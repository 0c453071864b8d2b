package link

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"sync/atomic"
)

// A datagram is an RTP packet whose payload is sealed by AES-GCM. The header is in clear, so that captures can be read. It is followed by
// a counter of the key's datagrams. SRTP sends only the low 16 bits of its counter, so a receiver that joins late, as after a partition,
// may never learn the rest.
const (
	headerLength = 12
	openLength   = headerLength + 8
	tagLength    = 16
	keyLength    = 16
)

var errForged = errors.New("packet failed authentication with its node's key, or is a replay")

// sealer seals with one key. It is safe for concurrent use.
type sealer struct {
	aead   cipher.AEAD
	number atomic.Uint64
}

func newAEAD(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// nonce derives the cipher's nonce from a datagram's counter.
func nonce(number []byte) (n [12]byte) {
	copy(n[4:], number)
	return n
}

// seal appends a datagram to b.
func (s *sealer) seal(b []byte, header [headerLength]byte, content []byte) []byte {
	begin := len(b)
	b = append(b, header[:]...)
	b = binary.BigEndian.AppendUint64(b, s.number.Add(1))
	n := nonce(b[begin+headerLength:])
	return s.aead.Seal(b, n[:], content, b[begin:])
}

// opener decrypts one node's datagrams. One goroutine uses it.
type opener struct {
	aead cipher.AEAD
	seen window
}

// open decrypts a datagram in place, and returns its content.
func (o *opener) open(b []byte) ([]byte, error) {
	if len(b) < openLength+tagLength {
		return nil, errForged
	}
	n := nonce(b[headerLength:openLength])
	content, err := o.aead.Open(b[openLength:openLength], n[:], b[openLength:], b[:openLength])
	if err != nil || !o.seen.first(binary.BigEndian.Uint64(b[headerLength:])) {
		return nil, errForged
	}
	return content, nil
}

// window is the replay window.
type window struct {
	highest uint64
	seen    [windowSize / 64]uint64
}

// windowSize bounds reordering: one second of datagrams from 20 speakers.
const windowSize = 1024

// first reports whether a number is new. Numbers older than the window count as seen.
func (w *window) first(n uint64) bool {
	if n > w.highest {
		for i := w.highest + 1; i <= n && i <= w.highest+windowSize; i++ {
			w.seen[i/64%uint64(len(w.seen))] &^= 1 << (i % 64)
		}
		w.highest = n
	}
	word, bit := &w.seen[n/64%uint64(len(w.seen))], uint64(1)<<(n%64)
	if w.highest-n >= windowSize || *word&bit != 0 {
		return false
	}
	*word |= bit
	return true
}
