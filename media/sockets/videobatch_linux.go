package sockets

import (
	"net/netip"
	"unsafe"

	"golang.org/x/sys/unix"
)

// maxTrain bounds the datagrams of one message, which must stay below 64 kB.
const maxTrain = 16

// videoBatch collects datagrams for one sendmmsg. Those to one address form a train as long as they have the same size, as most
// packets of a frame do. A train passes the network stack once, and is split at its end (UDP_SEGMENT in udp(7)).
type videoBatch struct {
	socket  *socket
	data    []byte
	trains  []train
	headers []messageHeader
	// segments is set if the kernel can split trains. One before Linux 4.18 would send them whole.
	segments bool
}

// train is datagrams to one address. Only the last may be shorter than the first.
type train struct {
	to      netip.AddrPort
	name    address
	count   int
	parts   [maxTrain]unix.Iovec
	control segmentSize
}

// segmentSize is the control message UDP_SEGMENT.
type segmentSize struct {
	header unix.Cmsghdr
	size   uint16
}

func newVideoBatch(s *socket) *videoBatch {
	_, err := unix.GetsockoptInt(s.fd, unix.SOL_UDP, unix.UDP_SEGMENT)
	return &videoBatch{socket: s, segments: err == nil}
}

// add copies a datagram.
func (b *videoBatch) add(datagram []byte, to netip.AddrPort) error {
	if len(b.trains) == together {
		b.flush()
	}
	t := b.trainFor(len(datagram), to)
	if t == nil {
		var name address
		if err := name.set(to, b.socket.local.Addr()); err != nil {
			return err
		}
		b.trains = append(b.trains, train{to: to, name: name})
		t = &b.trains[len(b.trains)-1]
	}
	b.data = append(b.data, datagram...) // if it moves, earlier parts keep the old array alive
	t.parts[t.count].Base = &b.data[len(b.data)-len(datagram)]
	t.parts[t.count].SetLen(len(datagram))
	t.count++
	return nil
}

// trainFor returns the train that a datagram can join, or nil. Only the latest to its address keeps the order.
func (b *videoBatch) trainFor(size int, to netip.AddrPort) *train {
	for i := len(b.trains) - 1; i >= 0 && b.segments; i-- {
		if t := &b.trains[i]; t.to == to {
			if first := t.parts[0].Len; t.count < maxTrain && size <= int(first) && t.parts[t.count-1].Len == first {
				return t
			}
			break
		}
	}
	return nil
}

func (b *videoBatch) flush() {
	for i := range b.trains {
		b.headers = append(b.headers, messageHeader{header: b.trains[i].message()})
	}
	for at := 0; at < len(b.headers); {
		n, errno := sendMessages(b.socket.fd, b.headers[at:])
		if errno != 0 {
			b.sendSingly(&b.trains[at])
			n = 1
		}
		at += n
	}
	b.data, b.trains, b.headers = b.data[:0], b.trains[:0], b.headers[:0]
}

// sendSingly is for a route that refuses trains: one with a small MTU, with IPsec, or without checksum offload.
func (b *videoBatch) sendSingly(t *train) {
	for _, part := range t.parts[:t.count] {
		_ = b.socket.send(unsafe.Slice(part.Base, part.Len), t.to) // lost, as on any network
	}
}

func (t *train) message() unix.Msghdr {
	m := unix.Msghdr{Name: (*byte)(unsafe.Pointer(&t.name.raw)), Namelen: t.name.length, Iov: &t.parts[0]}
	m.SetIovlen(t.count)
	if t.count > 1 {
		t.control = segmentSize{unix.Cmsghdr{Level: unix.SOL_UDP, Type: unix.UDP_SEGMENT}, uint16(t.parts[0].Len)}
		t.control.header.SetLen(unix.CmsgLen(2))
		m.Control = (*byte)(unsafe.Pointer(&t.control))
		m.SetControllen(unix.CmsgSpace(2))
	}
	return m
}

// sendMessages returns how many have left. An error is that of the first, and the others were not tried.
func sendMessages(fd int, list []messageHeader) (int, unix.Errno) {
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDMMSG, uintptr(fd), uintptr(unsafe.Pointer(&list[0])), uintptr(len(list)),
		unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	return int(n), errno
}
