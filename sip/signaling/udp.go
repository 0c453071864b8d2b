package signaling

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"unsafe"

	"github.com/emiago/sipgo/sip"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/internal/rawio"
)

// receiveBuffer is the size of the kernel's buffer, which holds bursts such as all calls of a lost gateway.
const receiveBuffer = 4 << 20

// udpSocket is a bound UDP socket. It has no per-peer state.
type udpSocket struct {
	conn     *net.UDPConn
	raw      syscall.RawConn
	io       *rawio.UDP
	bound    netip.AddrPort
	wildcard bool               // bound to all addresses: the kernel is asked for the one in use
	sent     func(flow, []byte) // called for each message; may be nil

	read, seen atomic.Uint64 // datagrams: all, and those when Reads was last called
}

func listenUDP(addr string) (*udpSocket, error) {
	a, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return nil, err
	}
	conn, err := net.ListenUDP("udp", a)
	if err != nil {
		return nil, err
	}
	bound := conn.LocalAddr().(*net.UDPAddr).AddrPort()
	s := &udpSocket{conn: conn, io: rawio.NewUDP(conn), bound: unmap(bound), wildcard: bound.Addr().IsUnspecified()}
	if err := s.prepare(bound.Addr()); err != nil {
		conn.Close()
		return nil, err
	}
	return s, nil
}

func (s *udpSocket) prepare(bound netip.Addr) (err error) {
	// A smaller buffer than wanted is no reason not to start.
	_ = s.conn.SetReadBuffer(receiveBuffer)
	if s.raw, err = s.conn.SyscallConn(); err != nil || !s.wildcard {
		return err
	}
	var failed error
	err = s.raw.Control(func(fd uintptr) {
		if bound.Is4() {
			failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		} else {
			failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO, 1)
		}
	})
	if failed != nil {
		return fmt.Errorf("enable packet info on the UDP socket: %w", failed)
	}
	return err
}

// serve reads until the socket is closed. receive owns the bytes.
func (s *udpSocket) serve(receive func([]byte, flow)) error {
	receiver, backlog := s.io.NewReceiver(maxMessage), newRegisterBacklog()
	for {
		d, err := receiver.Receive(backlog.empty())
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if errors.Is(err, syscall.EAGAIN) {
			backlog.serveOldest(receive)
			continue
		}
		s.read.Add(1)
		if err != nil {
			if !isTransient(err) { // the ICMP error of an earlier datagram is transient
				return err
			}
			continue
		}
		f := &udpFlow{socket: s, to: d.From, from: s.bound}
		if s.wildcard {
			f.from = netip.AddrPortFrom(arrivedAt(d.Control), s.bound.Port())
		}
		f.source = sourceOf(d.Data, f.to)
		if d.Awaited { // this is no burst, so a look for further datagrams would be a wasted system call
			receive(bytes.Clone(d.Data), f)
		} else {
			backlog.receive(d.Data, f, receive)
		}
	}
}

func isTransient(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.EINTR) || errors.Is(err, syscall.ENOBUFS) ||
		errors.Is(err, syscall.ENOMEM) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}

// arrivedAt returns a datagram's destination address.
func arrivedAt(oob []byte) netip.Addr {
	messages, err := unix.ParseSocketControlMessage(oob)
	if err != nil {
		return netip.Addr{}
	}
	for _, m := range messages {
		switch {
		case m.Header.Level == unix.IPPROTO_IP && m.Header.Type == unix.IP_PKTINFO && len(m.Data) >= unix.SizeofInet4Pktinfo:
			info := (*unix.Inet4Pktinfo)(unsafe.Pointer(&m.Data[0]))
			return netip.AddrFrom4(info.Addr)
		case m.Header.Level == unix.IPPROTO_IPV6 && m.Header.Type == unix.IPV6_PKTINFO && len(m.Data) >= unix.SizeofInet6Pktinfo:
			info := (*unix.Inet6Pktinfo)(unsafe.Pointer(&m.Data[0]))
			return netip.AddrFrom16(info.Addr).Unmap()
		}
	}
	return netip.Addr{}
}

// udpFlow is one peer of a UDP socket. The flow of a received request carries only its responses; outgoing requests have their own flows
// (flowTo).
type udpFlow struct {
	socket   *udpSocket
	from, to netip.AddrPort
	source   source // zero: nothing was received on it
}

func (f *udpFlow) network() string        { return "UDP" }
func (f *udpFlow) local() netip.AddrPort  { return f.from }
func (f *udpFlow) remote() netip.AddrPort { return f.to }
func (f *udpFlow) alive() bool            { return true }
func (f *udpFlow) LocalAddr() net.Addr    { return net.UDPAddrFromAddrPort(f.from) }
func (f *udpFlow) Ref(int) int            { return 1 }
func (f *udpFlow) TryClose() (int, error) { return 1, nil }
func (f *udpFlow) Close() error           { return nil }

// WriteMsg sends a message of any size up to 64k; IP cuts it into fragments.
func (f *udpFlow) WriteMsg(m sip.Message) error { return f.send(encode(m)) }

// send uses the source address that the peer knows, also on a multihomed host.
func (f *udpFlow) send(b []byte) error {
	if answers := f.source.answers; answers.IsValid() && answers != f.to {
		f = &udpFlow{socket: f.socket, from: f.from, to: answers}
	}
	if f.socket.sent != nil {
		f.socket.sent(f, b)
	}
	return f.write(b)
}

func (f *udpFlow) write(b []byte) error {
	var oob []byte
	if f.socket.wildcard && f.from.Addr().IsValid() {
		if from := f.from.Addr(); from.Is4() && f.socket.bound.Addr().Is4() {
			oob = unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: from.As4()})
		} else {
			oob = unix.PktInfo6(&unix.Inet6Pktinfo{Addr: from.As16()})
		}
	}
	return f.socket.io.Send(f.to, b, oob)
}

func encode(m sip.Message) []byte {
	var b bytes.Buffer
	m.StringWrite(&b)
	return b.Bytes()
}

func unmap(a netip.AddrPort) netip.AddrPort { return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()) }
