package crowd

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/hashicorp/go-hclog"
	"golang.org/x/net/ipv4"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// company is how many callers are in each room of the benchmark.
const company = 4

// conference is a cheap fake node. It answers all calls, and sends each caller the mix of its room.
type conference struct {
	crowd *Crowd
	sip   *net.UDPConn
	media *net.UDPConn

	mu      sync.Mutex
	callers []*attendee
	used    time.Duration // CPU time for audio
}

type attendee struct {
	*Caller
	to    *net.UDPAddr
	voice *caller.Voice // nil: the room is not complete yet
}

// answer takes calls until the socket is closed.
func (n *conference) answer() error {
	for b := make([]byte, 64<<10); ; {
		size, from, err := n.sip.ReadFromUDPAddrPort(b)
		if err != nil {
			return nil
		}
		m, err := sip.ParseMessage(slices.Clone(b[:size]))
		r, ok := m.(*sip.Request)
		if err != nil || !ok || r.Method == sip.ACK {
			continue
		}
		res := sip.NewResponseFromRequest(r, 200, "OK", nil)
		if r.Method == sip.INVITE {
			if !r.To().Params.Has("tag") {
				res.To().Params.Add("tag", "node")
			}
			at := n.media.LocalAddr().(*net.UDPAddr)
			res.SetBody(fmt.Appendf(nil, "v=0\r\no=- 1 1 IN IP4 %[1]s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\nm=audio %d RTP/AVP 0 101\r\na=rtpmap:101 telephone-event/8000\r\n", at.IP, at.Port))
			n.admit(r, from)
		}
		if _, err := n.sip.WriteToUDPAddrPort([]byte(res.String()), from); err != nil {
			return err
		}
	}
}

func (n *conference) admit(r *sip.Request, from netip.AddrPort) {
	id, _ := strconv.Atoi(strings.TrimPrefix(r.From().Address.User, "4969"))
	_, rest, _ := strings.Cut(string(r.Body()), "m=audio ")
	port, _ := strconv.Atoi(strings.Fields(rest)[0])
	n.crowd.mu.Lock()
	who := n.crowd.callers[id-1]
	n.crowd.mu.Unlock()
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.ContainsFunc(n.callers, func(a *attendee) bool { return a.Caller == who }) { // not a retransmission
		n.callers = append(n.callers, &attendee{Caller: who, to: &net.UDPAddr{IP: from.Addr().AsSlice(), Port: port}})
	}
}

// speak sends everybody's audio until ctx is done, a part of it every millisecond.
func (n *conference) speak(ctx context.Context) error {
	runtime.LockOSThread() // to measure its CPU time separately; it ends with the goroutine
	if err := n.elsewhere(); err != nil {
		return err
	}
	batches, list := ipv4.NewPacketConn(n.media), []ipv4.Message(nil)
	before := processor(unix.RUSAGE_THREAD)
	for due, slot := time.Now(), 0; ctx.Err() == nil; slot = (slot + 1) % 20 {
		due = due.Add(time.Millisecond)
		time.Sleep(time.Until(due))
		n.mu.Lock()
		list = list[:0]
		for i := slot; i < len(n.callers); i += 20 {
			a := n.callers[i]
			if a.voice == nil {
				others := slices.DeleteFunc(slices.Clone(a.room.all()), func(c *Caller) bool { return c == a.Caller })
				if len(others) < company-1 {
					continue
				}
				var period []byte
				for packet := range 16 {
					period = append(period, mix(packet, others...)...)
				}
				a.voice = caller.NewVoice(period)
			}
			list = append(list, ipv4.Message{Buffers: [][]byte{a.voice.Next(nil, 101)}, Addr: a.to})
		}
		n.used = processor(unix.RUSAGE_THREAD) - before
		n.mu.Unlock()
		for rest := list; len(rest) > 0; {
			sent, err := batches.WriteBatch(rest, 0)
			if err != nil {
				return err
			}
			rest = rest[sent:]
		}
	}
	return nil
}

// elsewhere moves this thread to another CPU if the crowd is pinned to one.
func (n *conference) elsewhere() error {
	var crowd, others unix.CPUSet
	if err := unix.SchedGetaffinity(0, &crowd); err != nil {
		return fmt.Errorf("ask where the crowd runs: %w", err)
	}
	if crowd.Count() > 1 {
		return nil
	}
	others.Fill()
	for i := range others {
		others[i] &^= crowd[i]
	}
	if err := unix.SchedSetaffinity(0, &others); err != nil {
		return fmt.Errorf("run the far end on another processor than the crowd: %w", err)
	}
	return nil
}

// processor returns the CPU time used.
func processor(who int) time.Duration {
	var used unix.Rusage
	_ = unix.Getrusage(who, &used) // both values of who are valid
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// without returns the CPU time used, excluding the fake node's audio.
func (n *conference) without() time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return processor(unix.RUSAGE_SELF) - n.used
}

// An operation is a caller: -benchtime 1000x runs 1,000 in rooms of four, for ten seconds. It reports each one's cost, excluding the fake
// node, and the share of time in which it heard all others. With "GOMAXPROCS=2 taskset -c 0" the crowd has a CPU to itself.
func BenchmarkHold(b *testing.B) {
	crowd, err := New(Options{Log: hclog.NewNullLogger(), Phone: onLoopback})
	if err != nil {
		b.Fatal(err)
	}
	n := &conference{crowd: crowd}
	for _, conn := range []**net.UDPConn{&n.sip, &n.media} {
		if *conn, err = net.ListenUDP("udp4", &net.UDPAddr{IP: localhost.AsSlice()}); err != nil {
			b.Fatal(err)
		}
	}
	ctx, stop := context.WithCancel(b.Context())
	var parts errgroup.Group
	parts.Go(n.answer)
	parts.Go(func() error { return n.speak(ctx) })
	defer func() {
		stop()
		n.sip.Close()
		if err := parts.Wait(); err != nil {
			b.Error(err)
		}
		n.media.Close()
		if err := crowd.Close(); err != nil {
			b.Error(err)
		}
	}()

	var calls errgroup.Group
	calls.SetLimit(40 * company)
	callers := (b.N + company - 1) / company * company
	for i := range callers {
		calls.Go(func() error {
			_, err := crowd.Call(ctx, Seat{Target: n.sip.LocalAddr().(*net.UDPAddr).AddrPort(), Number: number, Code: fmt.Sprint(1000 + i/company), Role: history.Speaker})
			return err
		})
	}
	if err := calls.Wait(); err != nil {
		b.Fatal(err)
	}
	hold := 10 * time.Second
	if b.N < 100 { // only a smoke test
		hold = time.Second
	}
	b.ResetTimer()
	from, before := time.Now(), n.without()
	time.Sleep(hold)
	to, used := time.Now(), n.without()-before
	b.StopTimer()

	heard, strange := time.Duration(0), 0
	to = to.Add(-2 * look) // the latest audio is not analysed yet
	for _, c := range crowd.Calls() {
		for _, s := range c.Hears {
			if crowd.callers[max(0, s.Who-1)].room.name != c.Room || s.Who == c.ID || s.Who == 0 {
				strange++
			} else if s.To.After(from) {
				heard += minTime(s.To, to).Sub(maxTime(s.From, from))
			}
		}
	}
	seconds := float64(callers) * hold.Seconds()
	b.ReportMetric(float64(used.Microseconds())/seconds, "cpu-µs/caller-s")
	b.ReportMetric(100*float64(heard)/float64(callers*(company-1))/float64(to.Sub(from)), "%heard")
	b.ReportMetric(float64(strange), "strangers")
}

func minTime(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func maxTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
