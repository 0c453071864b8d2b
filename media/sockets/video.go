package sockets

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// assuredForwarding is DSCP AF41, the class of interactive video (RFC 4594). Routers serve it after voice.
const assuredForwarding = 34 << 2

// gatherTime is the pause between two rounds of Serve. A wake-up costs more than a packet, and the pause leaves the processor to audio.
// Receivers hold pictures back much longer, for lip sync.
const gatherTime = 4 * time.Millisecond

// VideoPair is a pair of ports that is taken out of the range for video, so that no burst of video can displace audio.
type VideoPair struct {
	RTP, RTCP *VideoSocket
	release   func()
}

// VideoSocket is read either by Serve or as a UDPConn, and never blocks a sender.
type VideoSocket struct {
	*net.UDPConn
	busy atomic.Int64

	mu     sync.Mutex // also keeps the descriptor from being reused during a system call
	socket *socket
	poller io.Closer   // what a reader waits at: the UDPConn, or the waiter of Serve
	batch  *videoBatch // collects what is sent during a round of Serve; otherwise nil
	closed bool
}

// Addrs returns the node's addresses, one of each family.
func (p *Ports) Addrs() []netip.Addr { return p.addrs }

// Pairs returns the size of the range.
func (p *Ports) Pairs() int { return p.size }

// OpenVideo takes a pair at one of the node's addresses. It returns ErrNoPort if none is free, as in a small range after Hold.
func (p *Ports) OpenVideo(own netip.Addr) (*VideoPair, error) {
	p.mu.Lock()
	pr, err := p.openPair(own)
	p.open = slices.DeleteFunc(p.open, func(other *pair) bool { return other == pr })
	p.mu.Unlock()
	if err != nil {
		return nil, err
	}
	v := &VideoPair{RTP: &VideoSocket{socket: pr.rtp}, RTCP: &VideoSocket{socket: pr.rtcp}, release: sync.OnceFunc(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.taken, pr.rtp.local)
		p.quarantine[pr.rtp.local] = time.Now().Add(unknownStreamTime)
	})}
	if err := errors.Join(v.RTP.open(), v.RTCP.open()); err != nil {
		v.Close()
		return nil, fmt.Errorf("open %s for video: %w", pr.rtp.local, err)
	}
	return v, nil
}

// Close closes both sockets, and releases the ports.
func (v *VideoPair) Close() {
	_, _ = v.RTP.Close(), v.RTCP.Close()
	v.release()
}

func (v *VideoSocket) open() (err error) {
	s := v.socket
	if s.local.Addr().Is4() {
		_ = unix.SetsockoptInt(s.fd, unix.IPPROTO_IP, unix.IP_TOS, assuredForwarding)
		_ = unix.SetsockoptInt(s.fd, unix.IPPROTO_IP, unix.IP_MTU_DISCOVER, unix.IP_PMTUDISC_WANT) // the sender chose the size
	} else {
		_ = unix.SetsockoptInt(s.fd, unix.IPPROTO_IPV6, unix.IPV6_TCLASS, assuredForwarding)
	}
	s.enlarge()
	s.noteArrival()
	if v.UDPConn, err = s.polled(); err == nil {
		v.poller = v.UDPConn
	}
	return err
}

// Addr returns the local address.
func (v *VideoSocket) Addr() netip.AddrPort { return v.socket.local }

// Serve passes each datagram to handle, with the time since the kernel got it, until the socket is closed.
func (v *VideoSocket) Serve(handle func(b []byte, from netip.AddrPort, age time.Duration)) error {
	r, batch := NewReader(), newVideoBatch(v.socket)
	w, err := v.leavePoller()
	for err == nil {
		began := time.Now()
		n := v.beginRound(r, batch)
		for i := range n {
			b, from := r.datagram(i)
			handle(b, from, max(time.Since(r.arrival(i)), 0))
		}
		v.endRound()
		v.busy.Add(int64(time.Since(began)))
		switch n {
		case 0:
			err = w.wait()
		case together:
			runtime.Gosched() // a mixer tick may be due
		default:
			time.Sleep(gatherTime)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return nil
	}
	return fmt.Errorf("receive video at %s: %w", v.Addr(), err)
}

// leavePoller replaces the UDPConn with a waiter.
func (v *VideoSocket) leavePoller() (*waiter, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return nil, net.ErrClosed
	}
	w, err := newWaiter(v.socket)
	if err != nil {
		return nil, err
	}
	v.poller = w
	return w, v.UDPConn.Close()
}

// beginRound returns the number of datagrams that it has read.
func (v *VideoSocket) beginRound(r *Reader, batch *videoBatch) int {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return 0
	}
	v.batch = batch
	return r.receive(v.socket)
}

func (v *VideoSocket) endRound() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.closed {
		v.batch.flush()
	}
	v.batch = nil
}

// Busy returns the time that Serve has spent on datagrams since the last call.
func (v *VideoSocket) Busy() time.Duration { return time.Duration(v.busy.Swap(0)) }

// Send sends a datagram. One that the kernel cannot take is lost, as on any network.
func (v *VideoSocket) Send(b []byte, to netip.AddrPort) { _, _ = v.WriteToUDPAddrPort(b, to) }

// WriteToUDPAddrPort is Send with the error, unless the datagram waits for the end of a round.
func (v *VideoSocket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return 0, net.ErrClosed
	}
	if v.batch != nil {
		return len(b), v.batch.add(b, to)
	}
	return len(b), v.socket.send(b, to)
}

// Close ends reading and sending. It is idempotent.
func (v *VideoSocket) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return nil
	}
	v.closed = true
	defer v.socket.close()
	if v.poller == nil {
		return nil
	}
	return v.poller.Close()
}
