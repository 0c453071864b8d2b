package rendezvous

import (
	"crypto/sha256"
	"encoding/binary"
	"hash/fnv"
)

// Score returns that of a node for a room or a call.
func Score(key, node string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(key))
	h.Write([]byte{0})
	h.Write([]byte(node))
	// FNV mixes the last bytes little; the finalizer of SplitMix64 does.
	x := h.Sum64()
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// ScoreSHA is the score for files and relays. text names both the key and the node.
func ScoreSHA(text string) uint64 {
	sum := sha256.Sum256([]byte(text))
	return binary.BigEndian.Uint64(sum[:])
}
