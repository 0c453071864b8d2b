package load

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/load/codecs"
)

// Bare measures the baseline cost of a caller's tick: every 20 ms a loop reads all callers' datagrams from one socket and echoes them
// unprocessed, 64 per system call. It returns the mean CPU time per caller and tick over span, of a thread pinned to cpu (negative: any).
func Bare(ctx context.Context, cpu, callers int, span time.Duration) (time.Duration, error) {
	type result struct {
		mean time.Duration
		err  error
	}
	done := make(chan result, 1)
	go func() {
		// Never unlocked: the thread, and the processor it is bound to, end with the goroutine.
		runtime.LockOSThread()
		mean, err := bareOn(ctx, cpu, max(callers, 1), span)
		done <- result{mean, err}
	}()
	r := <-done
	if r.err != nil {
		return 0, fmt.Errorf("measure the bare system calls: %w", r.err)
	}
	return r.mean, nil
}

func bareOn(ctx context.Context, cpu, callers int, span time.Duration) (time.Duration, error) {
	if cpu >= 0 {
		var set unix.CPUSet
		set.Set(cpu)
		if err := unix.SchedSetaffinity(0, &set); err != nil {
			return 0, fmt.Errorf("processor %d: %w", cpu, err)
		}
	}
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	if err := enlarge(conn); err != nil {
		return 0, err
	}
	stop, err := callBare(ctx, conn.LocalAddr().(*net.UDPAddr).AddrPort(), callers)
	if err != nil {
		return 0, err
	}
	mean, err := echo(ctx, conn, span)
	return mean, errors.Join(err, stop())
}

// callBare has callers send to the loop, as they do to a node.
func callBare(ctx context.Context, at netip.AddrPort, callers int) (stop func() error, err error) {
	pcmu, err := codecs.Find("PCMU")
	if err != nil {
		return nil, err
	}
	a, err := openAudio(Options{SIP: at, Codes: []string{""}})
	if err != nil {
		return nil, err
	}
	alike := &seat{codec: pcmu, frames: [][]byte{make([]byte, 160)}}
	for n := range callers {
		a.add(alike, path{addressOf(n), at.Port()}, nil, time.Now())
	}
	return a.start(ctx), nil
}

// echo is the loop.
func echo(ctx context.Context, conn *net.UDPConn, span time.Duration) (time.Duration, error) {
	quiet, err := unpoll(conn)
	if err != nil {
		return 0, err
	}
	defer quiet.Close()
	fd := int(quiet.file.Fd())
	b, packets, before := newMessages(), 0, threadTime()
	ticks := time.NewTicker(frame)
	defer ticks.Stop()
	end := time.Now().Add(span)
	for packets == 0 || time.Now().Before(end) {
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-ticks.C:
		}
		for more := true; more; {
			n := b.move(unix.SYS_RECVMMSG, fd, batch)
			b.move(unix.SYS_SENDMMSG, fd, n)
			packets += n
			more = n == batch && time.Now().Before(end) // with too many callers the socket is never empty
		}
	}
	return (threadTime() - before) / time.Duration(packets), nil
}

// messages are the arguments of recvmmsg(2) and sendmmsg(2), for packets of G.711.
type messages struct {
	headers [batch]struct {
		unix.Msghdr
		_ uint32 // the length
	}
	parts [batch]unix.Iovec
	peers [batch]unix.RawSockaddrInet4
	data  [batch][12 + 160]byte
}

func newMessages() *messages {
	m := new(messages)
	for i := range batch {
		m.parts[i] = unix.Iovec{Base: &m.data[i][0], Len: 12 + 160}
		m.headers[i].Msghdr = unix.Msghdr{Name: (*byte)(unsafe.Pointer(&m.peers[i])), Namelen: unix.SizeofSockaddrInet4, Iov: &m.parts[i], Iovlen: 1}
	}
	return m
}

// move makes one of these calls for up to n datagrams, and returns how many it has moved.
func (m *messages) move(call uintptr, fd, n int) int {
	moved, _, errno := unix.RawSyscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&m.headers)), uintptr(n), unix.MSG_DONTWAIT, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(moved)
}

func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // every kernel has this clock
	return time.Duration(t.Nano())
}
