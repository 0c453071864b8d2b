package signaling

import "golang.org/x/sys/unix"

// Reads says whether messages that come by UDP are read: it is false if one waits, and none was
// read since the last time that Reads was called.
func (e *Endpoint) Reads() bool {
	all := true
	for _, s := range e.transport.sockets {
		now := s.read.Load()
		if s.seen.Swap(now) == now && s.waiting() {
			all = false
		}
	}
	return all
}

// waiting says whether the kernel has a datagram that was not read yet.
func (s *udpSocket) waiting() bool {
	size := 0
	err := s.raw.Control(func(fd uintptr) { size, _ = unix.IoctlGetInt(int(fd), unix.SIOCINQ) })
	return err == nil && size > 0
}
