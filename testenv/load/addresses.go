package load

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"syscall"

	"golang.org/x/sys/unix"
)

// A socket for each caller would cost the tool more than the node. So one socket has all addresses of loopback, and a control
// message (IP_PKTINFO) says which of them a packet is from or for.

// addressOf is that of the n-th call.
func addressOf(n int) netip.Addr { return netip.AddrFrom4([4]byte{127, 64, byte(n >> 8), byte(n)}) }

// listenOnLoopback opens such a socket.
func listenOnLoopback() (*net.UDPConn, error) {
	config := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) (err error) {
		failed := c.Control(func(fd uintptr) { err = unix.BindToDevice(int(fd), "lo") })
		return errors.Join(failed, err)
	}}
	conn, err := config.ListenPacket(context.Background(), "udp4", ":0")
	if err != nil {
		return nil, err
	}
	return conn.(*net.UDPConn), nil
}

// sentFrom is the control message that has a packet leave from an address.
func sentFrom(a netip.Addr) []byte { return unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: a.As4()}) }

// sentTo reads from control messages which address a packet is for.
func sentTo(control []byte) netip.Addr {
	for len(control) > 0 {
		h, data, rest, err := unix.ParseOneSocketControlMessage(control)
		if err != nil {
			break
		}
		if h.Level == unix.IPPROTO_IP && h.Type == unix.IP_PKTINFO && len(data) == unix.SizeofInet4Pktinfo {
			return netip.AddrFrom4([4]byte(data[8:]))
		}
		control = rest
	}
	return netip.Addr{}
}
