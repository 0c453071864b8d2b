package gossip

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/rawio"
)

const (
	maxPacket     = 64 << 10
	receiveBuffer = 2 << 20
	// errorPause follows a failure to accept or receive, such as a lack of file descriptors.
	errorPause = 20 * time.Millisecond
)

// sockets are memberlist's UDP and TCP sockets. Their connections to others end with a context, so that closing need not wait for a
// site that does not answer. memberlist's own transport allocates 64 KiB for each packet, which would be most of an idle node's garbage.
type sockets struct {
	ctx      context.Context // the pool's life
	logger   *log.Logger
	listener *net.TCPListener
	udp      *net.UDPConn
	io       *rawio.UDP

	packets chan *memberlist.Packet
	streams chan net.Conn
	stop    context.CancelFunc // ends the loops
	loops   sync.WaitGroup
}

// listen opens UDP and TCP at one port. With port 0 the kernel picks one that may be
// free for one of the two only; then it picks another.
func listen(ctx context.Context, bind netip.AddrPort, logger *log.Logger) (memberlist.NodeAwareTransport, netip.AddrPort, error) {
	s := &sockets{ctx: ctx, logger: logger, packets: make(chan *memberlist.Packet), streams: make(chan net.Conn)}
	bound, err := s.bind(bind)
	for try := 1; err != nil && bind.Port() == 0 && try < 10; try++ {
		bound, err = s.bind(bind)
	}
	if err != nil {
		return nil, netip.AddrPort{}, err
	}
	open, stop := context.WithCancel(context.Background())
	s.stop = stop
	s.loops.Go(func() { s.accept(open) })
	s.loops.Go(func() { s.receive(open) })
	return s, bound, nil
}

func (s *sockets) bind(at netip.AddrPort) (bound netip.AddrPort, err error) {
	if s.listener, err = net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at)); err != nil {
		return bound, err
	}
	bound = netip.AddrPortFrom(at.Addr(), s.listener.Addr().(*net.TCPAddr).AddrPort().Port())
	if s.udp, err = net.ListenUDP("udp", net.UDPAddrFromAddrPort(bound)); err != nil {
		return bound, errors.Join(err, s.listener.Close())
	}
	_ = s.udp.SetReadBuffer(receiveBuffer) // a smaller one works too
	s.io = rawio.NewUDP(s.udp)
	return bound, nil
}

func (s *sockets) accept(ctx context.Context) {
	for ctx.Err() == nil {
		conn, err := s.listener.Accept()
		if err != nil {
			s.failed(ctx, "accepting TCP connection", err)
			continue
		}
		select {
		case s.streams <- &accepted{Conn: conn}:
		case <-ctx.Done():
			conn.Close()
		}
	}
}

var errUnused = errors.New("the connection was closed before it was used")

// accepted tells a connection that brings nothing from one without a label, which memberlist reports alike. The former is normal: a
// member gives up its fallback ping when the probe's few milliseconds are over, and conclave doctor only checks that the port is open.
type accepted struct {
	net.Conn
	used bool
}

func (c *accepted) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.used = c.used || n > 0; !c.used && errors.Is(err, io.EOF) {
		err = errUnused
	}
	return n, err
}

func (s *sockets) receive(ctx context.Context) {
	receiver := s.io.NewReceiver(maxPacket)
	for ctx.Err() == nil {
		d, err := receiver.Receive(true)
		if err != nil {
			s.failed(ctx, "reading UDP packet", err)
			continue
		}
		if len(d.Data) == 0 { // memberlist expects a message type
			continue
		}
		select {
		case s.packets <- &memberlist.Packet{Buf: bytes.Clone(d.Data), From: net.UDPAddrFromAddrPort(d.From), Timestamp: time.Now()}:
		case <-ctx.Done():
		}
	}
}

// failed pauses after an error, and logs it unless the sockets are being closed.
func (s *sockets) failed(ctx context.Context, doing string, err error) {
	if pacing.Sleep(ctx, pacing.Real, errorPause) {
		s.logger.Printf("[ERR] memberlist: Error %s: %v", doing, err)
	}
}

// PacketCh implements memberlist.Transport.
func (s *sockets) PacketCh() <-chan *memberlist.Packet { return s.packets }

// StreamCh implements memberlist.Transport.
func (s *sockets) StreamCh() <-chan net.Conn { return s.streams }

// FinalAdvertiseAddr implements memberlist.Transport. A pool always configures its address.
func (s *sockets) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	addr, err := netip.ParseAddr(ip)
	if err != nil || addr.Zone() != "" {
		return nil, 0, fmt.Errorf("advertised address %q: want an IP address without a zone", ip)
	}
	return addr.Unmap().AsSlice(), port, nil
}

// WriteTo implements memberlist.Transport. Packets go only to members, whose addresses are numeric.
func (s *sockets) WriteTo(packet []byte, addr string) (time.Time, error) {
	to, err := netip.ParseAddrPort(addr)
	if err == nil {
		err = s.io.Send(to, packet, nil)
	}
	return time.Now(), err
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (s *sockets) WriteToAddress(packet []byte, a memberlist.Address) (time.Time, error) {
	return s.WriteTo(packet, a.Addr)
}

// Shutdown implements memberlist.Transport. memberlist calls it too if it fails to start, so the sockets may be closed already.
func (s *sockets) Shutdown() error {
	s.stop()
	s.listener.Close()
	s.udp.Close()
	s.loops.Wait()
	return nil
}

// DialTimeout implements memberlist.Transport.
func (s *sockets) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	dialer := net.Dialer{Timeout: timeout}
	conn, err := dialer.DialContext(s.ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(s.ctx, func() { conn.Close() })
	return &connection{conn, stop}, nil
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (s *sockets) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return s.DialTimeout(a.Addr, timeout)
}

// connection is closed by the end of its transport's context, or before.
type connection struct {
	net.Conn
	release func() bool
}

func (c *connection) Close() error {
	c.release()
	return c.Conn.Close()
}
