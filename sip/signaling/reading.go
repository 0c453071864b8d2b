package signaling

import "golang.org/x/sys/unix"

// Reads reports whether UDP messages are being read. It is false if one is waiting, and none was read since the last call.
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

// waiting reports whether the kernel has an unread datagram.
func (s *udpSocket) waiting() bool {
	size := 0
	err := s.raw.Control(func(fd uintptr) { size, _ = unix.IoctlGetInt(int(fd), unix.SIOCINQ) })
	return err == nil && size > 0
}
