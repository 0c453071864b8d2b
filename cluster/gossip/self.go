package gossip

import (
	"bytes"
	"sync"
)

// self is this node's metadata. Both pools share it.
type self struct {
	mu     sync.Mutex
	member Member
}

func (s *self) get() Member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.member
}

// change applies f and reports whether the metadata has changed.
func (s *self) change(f func(*Member)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := metadata{s.member}.encode()
	f(&s.member)
	return !bytes.Equal(before, metadata{s.member}.encode())
}

// encode returns the metadata for a pool. The Raft announcement matters only within the site, so the wide pool omits it.
func (s *self) encode(k kind) []byte {
	m := s.get()
	if k == wide {
		m.Raft = nil
	}
	return metadata{m}.encode()
}
