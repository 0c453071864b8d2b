package load

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/net/ipv4"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/arrival"
)

const (
	frame = 20 * time.Millisecond
	slots = 20 // send slots per frame, over which callers are spread
	batch = 64 // packets in one system call
)

// audio has the RTP of all callers.
type audio struct {
	options Options
	conn    *unpolled
	batches *ipv4.PacketConn

	mu      sync.Mutex
	callers map[path]*stream
	slots   [slots][]*stream
	window  Window   // of those who have left since it began, and of our own sending
	ended   []*spool // of listeners who have hung up
	closed  bool
}

// path tells the callers apart: by their own addresses, or behind one gateway port by the ports of the node.
type path struct {
	ours  netip.Addr
	nodes uint16
}

func openAudio(o Options) (*audio, error) {
	conn, err := listenOnLoopback()
	if err != nil {
		return nil, fmt.Errorf("open a socket for RTP: %w", err)
	}
	if err = errors.Join(enlarge(conn), arrival.Note(conn), ipv4.NewPacketConn(conn).SetControlMessage(ipv4.FlagDst, true)); err != nil {
		conn.Close()
		return nil, fmt.Errorf("make a socket for RTP ready: %w", err)
	}
	quiet, err := unpoll(conn)
	if err != nil {
		return nil, fmt.Errorf("take the socket for RTP from the poller: %w", err)
	}
	return &audio{options: o, conn: quiet, batches: ipv4.NewPacketConn(quiet), callers: map[path]*stream{}}, nil
}

// enlarge gives a socket a large receive buffer. Exceeding the system's limit needs CAP_NET_ADMIN. A smaller one is accepted; its overflow
// would show as simultaneous loss for all callers.
func enlarge(conn *net.UDPConn) error {
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	return raw.Control(func(fd uintptr) {
		if unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, 32<<20) != nil {
			_ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUF, 32<<20)
		}
	})
}

func (a *audio) port() int { return a.conn.LocalAddr().(*net.UDPAddr).Port }

// start sends and receives until stop is called, which closes.
func (a *audio) start(ctx context.Context) (stop func() error) {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return a.send(ctx) })
	g.Go(func() error { return a.receive(ctx) })
	return func() error { a.close(); return g.Wait() }
}

func (a *audio) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.closed {
		a.closed = true
		a.conn.Close()
	}
}

func (a *audio) isClosed() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.closed
}

// add begins the stream of a caller who has been answered just now.
func (a *audio) add(seat *seat, by path, sealed *keys, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	to := &net.UDPAddr{IP: a.options.SIP.Addr().AsSlice(), Port: int(by.nodes)}
	s := newStream(seat, to, a.options.Codes[seat.room]+"#", now.Add(a.options.Settle))
	s.from, s.sealed = sentFrom(by.ours), sealed
	if seat.listened {
		s.heard = openSpool(seat, a.options.Dir)
	}
	a.callers[by] = s
	slot := rand.IntN(slots)
	a.slots[slot] = append(a.slots[slot], s)
}

// remove ends a stream. Its measurements stay in the current window.
func (a *audio) remove(by path) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.callers[by]
	if s == nil {
		return
	}
	delete(a.callers, by)
	for i, list := range a.slots {
		a.slots[i] = slices.DeleteFunc(list, func(other *stream) bool { return other == s })
	}
	now := time.Now()
	s.cut(&a.window, now)
	if s.heard == nil {
		return
	}
	s.heard.finish()
	if now.Sub(s.ready) < shortestHeard && s.heard.err == nil {
		s.heard.remove() // too little to judge
		return
	}
	a.ended = append(a.ended, s.heard)
}

// shortestHeard is how long a listener must have been in to be judged.
const shortestHeard = 2 * time.Second

// cut ends a window, and begins the next.
func (a *audio) cut() Window {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	for _, s := range a.callers {
		s.cut(&a.window, now)
	}
	w := a.window
	a.window = Window{}
	return w
}

// send sends everybody's packets until ctx is done, a part of them every millisecond.
func (a *audio) send(ctx context.Context) error {
	next := time.Now()
	list := make([]ipv4.Message, batch)
	for i := range list {
		list[i].Buffers = [][]byte{make([]byte, maxPacket)}
	}
	for slot := 0; ctx.Err() == nil; slot = (slot + 1) % slots {
		next = next.Add(frame / slots)
		if wait := time.Until(next); wait > 0 {
			time.Sleep(wait)
		}
		if err := a.sendSlot(slot, list, time.Since(next)); err != nil {
			if a.isClosed() {
				return nil
			}
			return fmt.Errorf("send RTP: %w", err)
		}
	}
	return nil
}

// sendSlot sends a slot's packets in full batches, each built under the lock and written without it. A caller who joins or leaves in
// between is a frame early or late.
func (a *audio) sendSlot(slot int, list []ipv4.Message, late time.Duration) error {
	for first, filled := 0, 0; ; {
		filled, first = a.fill(slot, first, list, late)
		if err := a.write(list[:filled]); err != nil {
			return err
		}
		if filled < len(list) {
			return nil
		}
	}
}

// fill builds packets for a slot's streams from first until list is full, and returns the count and the next stream.
func (a *audio) fill(slot, first int, list []ipv4.Message, late time.Duration) (filled, next int) {
	next = first
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, s := range a.slots[slot][min(first, len(a.slots[slot])):] {
		if filled == len(list) {
			break
		}
		next++
		if s.skips() {
			continue
		}
		m := &list[filled]
		m.Buffers[0] = m.Buffers[0][:maxPacket]
		m.Buffers[0] = m.Buffers[0][:s.sealed.seal(m.Buffers[0][:s.next(m.Buffers[0])])]
		m.Addr, m.OOB = s.to, s.from
		a.window.SenderLate.Record(late)
		filled++
	}
	return filled, next
}

func (a *audio) write(list []ipv4.Message) error {
	for len(list) > 0 {
		n, err := a.batches.WriteBatch(list, 0)
		if err != nil {
			return err
		}
		list = list[n:]
	}
	return nil
}

// readInterval is how long packets accumulate in the socket between reads. The kernel timestamps their arrival.
const readInterval = 2 * time.Millisecond

// receive reads the node's packets until the socket is closed.
func (a *audio) receive(ctx context.Context) error {
	list := make([]ipv4.Message, batch)
	for i := range list {
		list[i].Buffers, list[i].OOB = [][]byte{make([]byte, 2048)}, make([]byte, arrival.Control)
	}
	for {
		n, err := a.batches.ReadBatch(list, unix.MSG_DONTWAIT)
		if errors.Is(err, unix.EAGAIN) {
			n = 0
		} else if err != nil {
			if ctx.Err() != nil || a.isClosed() {
				return nil
			}
			return fmt.Errorf("read RTP: %w", err)
		}
		a.mu.Lock()
		for _, m := range list[:n] {
			if from, ok := m.Addr.(*net.UDPAddr); ok {
				if s := a.callers[path{sentTo(m.OOB[:m.NN]), uint16(from.Port)}]; s != nil {
					s.take(s.sealed.open(m.Buffers[0][:m.N]), time.Duration(arrival.Time(m.OOB[:m.NN]).UnixNano()))
				}
			}
		}
		a.mu.Unlock()
		if n < len(list) && Sleep(ctx, readInterval) != nil {
			return nil
		}
	}
}
