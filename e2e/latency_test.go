package e2e

import (
	"context"
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/figure"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// talker is a silent caller that sends a tone on demand, and records when it hears one.
type talker struct {
	call  *caller.Call
	speak atomic.Bool
	said  atomic.Int64 // when it sent the first packet of the tone; ns, 0: it is silent
	heard atomic.Int64 // when the first packet with a tone came, after heard was 0
	tones atomic.Int64 // packets with a tone
	gap   atomic.Int64 // the longest time between two of them, in ns
}

// talker calls a node and joins the room.
func (c *cluster) talker(at string) *talker { return c.pacedTalker(at, 0) }

// pacedTalker sends a packet in each interval; with 0, one for each that it receives.
func (c *cluster) pacedTalker(at string, interval time.Duration) *talker {
	c.Helper()
	phone, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1"), Log: hclog.NewNullLogger()})
	must(c.T, err)
	c.Cleanup(func() { must(c.T, phone.Close()) })
	w := &talker{}
	w.call, err = phone.Call(c.ctx, caller.Dial{To: netip.MustParseAddrPort(c.nodes[at].SIP()), Number: operatorNumber, Apart: true})
	must(c.T, err)
	var sound []byte
	for _, s := range tone.Sine(8000, 700, -12, time.Second).Samples {
		sound = append(sound, pcap.PCMU.Encode(s))
	}
	voice := caller.NewVoice(sound)
	must(c.T, voice.Press(operatorCode+"#"))
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.talk(voice, interval)
	}()
	c.Cleanup(func() {
		w.call.Media().Close()
		<-done
	})
	return w
}

// talk sends and receives until the call's socket is closed.
func (w *talker) talk(voice *caller.Voice, interval time.Duration) {
	b, packet := make([]byte, 2048), []byte(nil)
	for last, due := time.Now(), time.Now(); ; {
		if interval > 0 {
			_ = w.call.Media().SetReadDeadline(due) // Read reports a closed socket
		}
		n, err := w.call.Media().Read(b)
		if err != nil && !os.IsTimeout(err) {
			return
		}
		if n > 12 && slices.ContainsFunc(b[12:n], func(s byte) bool { return pcap.PCMU.Decode(s) > 300 }) {
			now := time.Now()
			w.heard.CompareAndSwap(0, now.UnixNano())
			w.tones.Add(1)
			if gap := int64(now.Sub(last)); gap > w.gap.Load() {
				w.gap.Store(gap)
			}
			last = now
		}
		if interval > 0 && err == nil {
			continue
		}
		due = due.Add(interval)
		speaks := w.speak.Load()
		voice.Mute(!speaks)
		to, event, _ := w.call.Wants()
		packet = voice.Next(packet[:0], event)
		if speaks && w.said.Load() == 0 {
			w.said.Store(time.Now().UnixNano())
		}
		if _, err := w.call.Media().WriteToUDPAddrPort(packet, to); err != nil {
			return
		}
	}
}

// A caller is heard at the same node, at another node and at another site. The test logs the delay from the first packet sent to the first
// received.
func TestMouthToEar(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2"}, []string{"b1"})
	mouth := c.talker("a1")
	for _, ear := range []struct{ where, node string }{{"one node", "a1"}, {"two nodes", "a2"}, {"two sites", "b1"}} {
		w := c.talker(ear.node)
		mouthToEar(t, ctx, mouth, w, ear.where)
		must(t, w.call.HangUp(ctx))
	}
	must(t, mouth.call.HangUp(ctx))
}

// The callers' clocks are a little slow, so that the tones meet all phases of the node's clock.
func TestMouthToEarForwarded(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 180*time.Second)
	c := startClusterWith(t, ctx, flags{"--auto-gain=false"}, []string{"a1"})
	const interval = 20*time.Millisecond + 7*time.Microsecond
	mouth, ear := c.pacedTalker("a1", interval), c.pacedTalker("a1", interval)
	forwardsCalls(t, ctx, c.nodes["a1"], 2)
	mouthToEar(t, ctx, mouth, ear, "one node, forwarded")
	must(t, ear.call.HangUp(ctx))
	must(t, mouth.call.HangUp(ctx))
}

// The two directions between two nodes differ by the phases of the nodes' ticks.
func TestMouthToEarBesideTheRelease(t *testing.T) {
	testenv.Long(t)
	for name, program := range map[string]string{"release": released.Program(t, released.Floor), "build": node.Several(t)} {
		t.Run(name, func(t *testing.T) {
			ctx := within(t, 180*time.Second)
			c := startClusterOf(t, ctx, node.Options{Path: program}, []string{"a1", "a2"})
			a, b := c.talker("a1"), c.talker("a2")
			time.Sleep(10 * time.Second) // for so long, the jitter buffer of a new call holds a frame more
			var there, back float64
			var both sync.WaitGroup // nobody hears their own tone
			both.Go(func() { t.Run("there", func(t *testing.T) { there = mouthToEar(t, ctx, a, b, name+", there") }) })
			both.Go(func() { t.Run("back", func(t *testing.T) { back = mouthToEar(t, ctx, b, a, name+", back") }) })
			both.Wait()
			if t.Failed() {
				return
			}
			must(t, figure.Record(figure.Set{name + ", mean": (there + back) / 2, name + ", slower": max(there, back)}))
			must(t, a.call.HangUp(ctx))
			must(t, b.call.HangUp(ctx))
		})
	}
}

// mouthToEar records and returns the median delay of some tones, in ms.
func mouthToEar(t *testing.T, ctx context.Context, mouth, w *talker, where string) float64 {
	defer mouth.speak.Store(false)
	var took []time.Duration
	for range 16 {
		mouth.speak.Store(false)
		mouth.said.Store(0)
		quiet := func() (int64, bool) { // a second without a tone
			w.heard.Store(0)
			from := time.Now()
			for time.Since(from) < time.Second {
				if w.heard.Load() != 0 {
					return w.heard.Load(), false
				}
				time.Sleep(10 * time.Millisecond)
			}
			return 0, true
		}
		await(t, ctx, "a pause", quiet)
		mouth.speak.Store(true)
		await(t, ctx, "the tone at "+where, func() (int64, bool) { return w.heard.Load(), w.heard.Load() != 0 })
		took = append(took, time.Duration(w.heard.Load()-mouth.said.Load()))
	}
	took = took[1:] // the first tone waited for the listener to enter its code
	t.Logf("the tones took %v", took)
	slices.Sort(took)
	median := took[len(took)/2].Seconds() * 1000
	must(t, figure.Record(figure.Set{where: median}))
	t.Logf("measured: from mouth to ear at %s: %.0fms, at most %v", where, median, took[len(took)-1].Round(time.Millisecond))
	return median
}

// One caller speaks while the focus is killed or frozen. Callers at its node and another keep hearing it. The test logs the longest gap
// between packets.
func TestGapWhenTheFocusIsLost(t *testing.T) {
	testenv.Long(t)
	for how, signal := range map[string]syscall.Signal{"killed": syscall.SIGKILL, "frozen": syscall.SIGSTOP} {
		t.Run(how, func(t *testing.T) {
			ctx := within(t, 180*time.Second)
			c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
			mouth := c.talker("b1")
			focus, others := c.focus("b1", "a1", "a2", "a3")
			ears := map[string]*talker{"the same node": c.talker("b1"), "another node": c.talker(others[0])}
			listen := func() {
				for where, w := range ears {
					enough := w.tones.Load() + 200
					await(t, ctx, "the tone at "+where, func() (int64, bool) { return w.tones.Load(), w.tones.Load() >= enough })
				}
			}
			mouth.speak.Store(true)
			listen()
			for _, w := range ears {
				w.gap.Store(0)
			}
			must(t, syscall.Kill(c.nodes[focus].PID(), signal))
			await(t, ctx, "the next conference", func() ([]conference, bool) {
				open := c.open("b1")
				return open, len(open) == 1 && open[0].Focus.Node != focus
			})
			listen()
			c.nodes[focus].Kill9()
			for where, w := range ears {
				gap := time.Duration(w.gap.Load()) - 20*time.Millisecond
				t.Logf("measured: focus %s: longest gap at %s: %v", how, where, gap.Round(time.Millisecond))
				must(t, figure.Record(figure.Set{where: gap.Seconds() * 1000}))
				must(t, w.call.HangUp(ctx))
			}
			must(t, mouth.call.HangUp(ctx))
		})
	}
}
