package sockets

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Links carries the media links, on an RTCP socket that calls also use. Link datagrams look like RTP, which no caller sends there, so the
// two cannot be confused.
//
// Media links must be read even when no call ticks. So their reader reads this one socket as its datagrams arrive.
type Links struct {
	conn  *net.UDPConn // the socket, as the Go poller knows it
	pair  *pair
	leave func()
}

// OpenLinks opens the media links' socket at the node's first address. The caller must close it.
func (p *Ports) OpenLinks() (*Links, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pr, err := p.openPair(p.addrs[0])
	if err != nil {
		at := slices.IndexFunc(p.open, func(pr *pair) bool { return pr.rtp.local.Addr() == p.addrs[0] && !pr.linked.Load() })
		if at < 0 {
			return nil, err
		}
		pr = p.open[at]
	}
	conn, err := pr.rtcp.polled()
	if err != nil {
		p.closeIfUnused(pr)
		return nil, fmt.Errorf("wait for datagrams at %s: %w", pr.rtcp.local, err)
	}
	pr.rtcp.enlarge()
	pr.linked.Store(true)
	return &Links{conn: conn, pair: pr, leave: sync.OnceFunc(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		pr.linked.Store(false)
		p.closeIfUnused(pr)
	})}, nil
}

// polled is a second descriptor of the socket, at which a goroutine can wait.
func (s *socket) polled() (*net.UDPConn, error) {
	fd, err := unix.FcntlInt(uintptr(s.fd), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(fd), s.local.String())
	conn, err := net.FilePacketConn(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, err
	}
	return conn.(*net.UDPConn), nil
}

// Addr is where other nodes send to.
func (l *Links) Addr() netip.AddrPort { return l.pair.rtcp.local }

// ReadFromUDPAddrPort waits for a datagram that is no report. Reports go to their calls meanwhile.
func (l *Links) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	for {
		n, from, err := l.conn.ReadFromUDPAddrPort(b)
		if err != nil || !IsRTCP(b[:n]) {
			return n, from, err
		}
		l.pair.mu.Lock()
		l.pair.deliverReport(b[:n], netip.AddrPortFrom(from.Addr().Unmap(), from.Port()), time.Now())
		l.pair.mu.Unlock()
	}
}

// WriteToUDPAddrPort sends a datagram.
func (l *Links) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	return l.conn.WriteToUDPAddrPort(b, to)
}

// Close leaves the socket to the calls. It ends a read.
func (l *Links) Close() error {
	defer l.leave()
	return l.conn.Close()
}
