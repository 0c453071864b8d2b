package fleet

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"
)

const (
	// Password is that of all users.
	Password = "a-password-for-load"
	// MaxPhones is a site's limit of registrations.
	MaxPhones = 250_000
	// SheetRows is the limit of an import.
	SheetRows = 20_000
	// officeSize phones share a NAT. It is also the number of sockets, because their ports tell them apart.
	officeSize = 1000
)

// User returns the user name of a phone.
func User(phone int) string { return "phone" + strconv.Itoa(phone) }

// Sheet returns the CSV that imports up to SheetRows users of a fleet, from the first on.
func Sheet(account string, first, phones int) []byte {
	sheet := []byte("username,account,password\n")
	for i := first; i < min(first+SheetRows, phones); i++ {
		sheet = fmt.Appendf(sheet, "%s,%s,%s\n", User(i), account, Password)
	}
	return sheet
}

// Options describe a fleet.
type Options struct {
	Phones     int
	BehindNAT  int              // the first ones
	Registrars []netip.AddrPort // on loopback; the phones take them in turn
}

// Counts are those of all phones.
type Counts struct {
	Registrations, Retransmissions, KeepAlives atomic.Int64
	// Failures are rejections and timeouts. The phone tries again later.
	Failures atomic.Int64
	// Blocked are the packets that a NAT has dropped.
	Blocked atomic.Int64
}

// Fleet is a set of phones. Close it.
type Fleet struct {
	Counts

	phones  []*phone
	byAddr  map[netip.AddrPort]*phone
	sockets []*net.UDPConn
	readers sync.WaitGroup
}

// Open returns phones that have not registered yet.
func Open(ctx context.Context, o Options) (*Fleet, error) {
	if o.Phones < 1 || o.Phones > MaxPhones {
		return nil, fmt.Errorf("%d phones: choose from 1 to %d", o.Phones, MaxPhones)
	}
	f := &Fleet{byAddr: map[netip.AddrPort]*phone{}}
	for range min(o.Phones, officeSize) {
		socket, err := (&net.ListenConfig{Control: onLoopback}).ListenPacket(ctx, "udp4", ":0")
		if err != nil {
			f.Close()
			return nil, fmt.Errorf("open a socket for phones: %w", err)
		}
		f.sockets = append(f.sockets, socket.(*net.UDPConn))
	}
	for i := range o.Phones {
		p := &phone{fleet: f, user: User(i), socket: f.sockets[i%officeSize], registrar: o.Registrars[i%len(o.Registrars)]}
		p.public = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 65 + byte(i>>16), byte(i >> 8), byte(i)}), portOf(p.socket))
		p.local = p.public
		if i < o.BehindNAT {
			p.public = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 64, byte(i / officeSize), 1}), portOf(p.socket))
			p.local, p.outbound = netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 168, byte(i >> 8), byte(i)}), 5060), i%2 == 0
		}
		f.phones, f.byAddr[p.public] = append(f.phones, p), p
	}
	for _, socket := range f.sockets {
		f.readers.Go(func() { f.read(socket) })
	}
	return f, nil
}

// onLoopback has a socket serve all addresses of loopback, and no others.
func onLoopback(_, _ string, c syscall.RawConn) (err error) {
	if failed := c.Control(func(fd uintptr) {
		if err = unix.BindToDevice(int(fd), "lo"); err == nil {
			err = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		}
	}); failed != nil {
		return failed
	}
	return err
}

func portOf(socket *net.UDPConn) uint16 { return socket.LocalAddr().(*net.UDPAddr).AddrPort().Port() }

func (f *Fleet) read(socket *net.UDPConn) {
	buffer, control := make([]byte, 4096), make([]byte, 64)
	for {
		n, length, _, from, err := socket.ReadMsgUDPAddrPort(buffer, control)
		var info ipv4.ControlMessage
		if err != nil || info.Parse(control[:length]) != nil {
			return
		}
		to, _ := netip.AddrFromSlice(info.Dst.To4())
		if p := f.byAddr[netip.AddrPortFrom(to, portOf(socket))]; p != nil {
			p.receive(string(buffer[:n]), from)
		}
	}
}

// Times are those from a phone's first REGISTER to its 200, the shortest first.
type Times []time.Duration

// Percentile takes 0 to 100.
func (t Times) Percentile(p int) time.Duration { return t[(len(t)-1)*p/100] }

// Register has each phone register once, with an interval between one and the next, and waits until all have succeeded.
func (f *Fleet) Register(ctx context.Context, interval time.Duration) (times Times, err error) {
	done, start := make(chan time.Duration, len(f.phones)), time.Now()
	for i, p := range f.phones {
		if ctx.Err() != nil {
			break
		}
		time.Sleep(time.Until(start.Add(time.Duration(i) * interval)))
		began := time.Now()
		p.mu.Lock()
		p.registered = func() { done <- time.Since(began) }
		p.register()
		p.mu.Unlock()
	}
	for range f.phones {
		select {
		case took := <-done:
			times = append(times, took)
		case <-ctx.Done():
			return nil, fmt.Errorf("%d of %d phones have registered, with %d failures: %w", len(times), len(f.phones), f.Failures.Load(), ctx.Err())
		}
	}
	slices.Sort(times)
	return times, nil
}

// Close switches the phones off. They do not unregister.
func (f *Fleet) Close() {
	for _, socket := range f.sockets {
		socket.Close()
	}
	for _, p := range f.phones {
		p.switchOff()
	}
	f.readers.Wait()
}

// between returns the text from the first start to the next of some characters.
func between(text, start, ends string) string {
	_, rest, _ := strings.Cut(text, start)
	return rest[:max(strings.IndexAny(rest, ends), 0)]
}
