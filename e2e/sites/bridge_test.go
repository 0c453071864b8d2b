package sites

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/cmplx"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// probe is a party that sends a tone, with a little noise so that no two payloads are equal, and examines the other party's.
type probe struct {
	call  *caller.Call
	tone  int
	other *probe
	sent  sync.Map // when each payload was sent

	mu       sync.Mutex
	delays   []time.Duration // of the untouched payloads since the last other one
	packets  int
	lastTone uint32        // RTP timestamp after the last 10 ms with the tone
	gap      time.Duration // the longest time without it, by the RTP clock
}

// talk runs until the call's socket is closed. Its packets drift through the phases of the nodes' ticks.
func (p *probe) talk() {
	socket, b, random := p.call.Media(), make([]byte, 2048), rand.New(rand.NewPCG(uint64(p.tone), 1))
	out := rtp.Packet{Header: rtp.Header{Version: 2, SSRC: random.Uint32()}, Payload: make([]byte, 160)}
	for due := time.Now(); socket.SetReadDeadline(due) == nil; {
		var in rtp.Packet
		n, err := socket.Read(b)
		if err == nil && in.Unmarshal(b[:n]) == nil && in.PayloadType == 0 {
			p.hear(in)
		}
		if !os.IsTimeout(err) {
			continue
		}
		for i := range out.Payload {
			out.Payload[i] = pcap.PCMU.Encode(int16(5000*math.Sin(2*math.Pi*float64(p.tone*i)/8000) + 50*random.NormFloat64()))
		}
		out.SequenceNumber, out.Timestamp, due = out.SequenceNumber+1, out.Timestamp+160, due.Add(20025*time.Microsecond)
		n, _ = out.MarshalTo(b)
		p.sent.Store(string(out.Payload), time.Now())
		_, _ = socket.WriteToUDPAddrPort(b[:n], p.call.Remote())
	}
}

func (p *probe) hear(in rtp.Packet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.packets++
	if sent, untouched := p.other.sent.Load(string(in.Payload)); untouched {
		p.delays = append(p.delays, time.Since(sent.(time.Time)))
	} else {
		p.delays = nil
	}
	for block := range slices.Chunk(in.Payload, 80) {
		var sum complex128
		for i, v := range block {
			sum += cmplx.Rect(float64(pcap.PCMU.Decode(v)), 2*math.Pi*float64(p.other.tone*i)/8000)
		}
		end := in.Timestamp
		if cmplx.Abs(sum)/40 < 400 {
			end += 80
		}
		p.gap = max(p.gap, time.Duration(int32(end-cmp.Or(p.lastTone, end)))*time.Second/8000)
		if end == in.Timestamp {
			p.lastTone = end + 80
		}
		in.Timestamp += 80
	}
}

// await waits for a condition, which runs under the lock.
func (p *probe) await(w *world, what string, done func() bool) {
	w.Helper()
	w.until(what, func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return done()
	})
}

func (w *world) awaitPassthrough(calls float64) {
	w.Helper()
	w.until(fmt.Sprint(calls, " calls pass untouched"), func() bool {
		sum := 0.0
		for _, n := range w.Nodes() {
			if w.process(n.Name).Running() {
				sum += w.metrics(n.Name)["conclave_media_forwarded_calls"]
			}
		}
		return sum == calls
	})
}

// wantNoGap fails if a party loses the other for longer than when another node dies, within 4 s of a change.
func (w *world) wantNoGap(parties []*probe, what string, change func()) {
	w.Helper()
	for _, p := range parties {
		p.await(w, "payloads arrive untouched", func() bool { p.gap = 0; return len(p.delays) > 25 })
	}
	change()
	for _, p := range parties {
		p.await(w, "a reset", func() bool { p.packets = 0; return true })
	}
	var gap time.Duration
	for _, p := range parties {
		p.await(w, "4 s of audio", func() bool { gap = max(gap, p.gap); return p.packets > 200 })
	}
	w.took("the gap when "+what, gap)
	if gap > 200*time.Millisecond {
		w.Errorf("the parties lose each other for %v when %s", gap, what)
	}
}

func (b *bench) line(at string, account caller.Account) *caller.Line {
	b.Helper()
	phone, err := b.Endpoint(b.ctx, b.process(at).Site, endpoint.UDP)
	b.must(err)
	account.Server, account.User, account.Password = b.process(at).SIP(endpoint.UDP), b.addUser(), password
	line, err := phone.Register(b.ctx, account)
	b.must(err)
	return line
}

// answerAt returns the call that a line has answered while dial ran.
func (b *bench) answerAt(line *caller.Line, dial func() error) *caller.Call {
	b.Helper()
	dialled := make(chan error, 1)
	go func() { dialled <- dial() }()
	call, err := line.Ringing(b.ctx)
	if err == nil {
		err = call.Answer(b.ctx)
	}
	b.must(errors.Join(err, <-dialled))
	return call
}

func TestBridgeHasNoGaps(t *testing.T) {
	testenv.Long(t)
	b := &bench{program: node.Several(t)}
	b.world = newWorldOf(t, b.program, lab.Spec{WAN: wan.Impairment{Delay: 40 * time.Millisecond}}, 3, 1)
	b.ListenFor(nearTone)
	b.ListenFor(farTone)
	b.do("alpha-1", "tariffs", "set-rate", "Lab", "0.60", "--service", "incoming")
	from, third := b.line("alpha-1", caller.Account{Apart: true}), b.line("alpha-3", caller.Account{Tone: 1900})
	for i, at := range []string{"alpha-1", "alpha-2", "beta-1"} {
		to, number := b.line(at, caller.Account{Apart: true}), fmt.Sprint("493020000", i)
		b.do("alpha-1", "numbers", "add", number, "--forward", "sip:"+to.Account().User+"@conclave", "--account", "lab")
		near := &probe{tone: nearTone}
		near.other = &probe{tone: farTone, other: near}
		near.other.call = b.answerAt(to, func() (err error) { near.call, err = from.Call(b.ctx, number); return err })
		parties := []*probe{near, near.other}
		for _, p := range parties {
			var talking sync.WaitGroup
			talking.Go(p.talk)
			t.Cleanup(func() { p.call.Media().Close(); talking.Wait() })
		}
		var delays []time.Duration
		near.await(b.world, "payloads arrive untouched", func() bool { delays = slices.Sorted(slices.Values(near.delays)); return len(delays) > 200 })
		t.Logf("measured: mouth to ear from %s to alpha-1: %v, at most %v", at, delays[len(delays)/2], slices.Max(delays))

		bridge := b.theOne("alpha-1").ID
		b.wantNoGap(parties, "a recording begins", func() { b.do("alpha-1", "recordings", "start", bridge) })
		b.do("alpha-1", "recordings", "stop", bridge)
		var calls []struct{ ID string }
		b.must(json.Unmarshal([]byte(b.do("alpha-1", "calls", "live", "-o", "json")), &calls))
		var added *caller.Call
		b.wantNoGap(parties, "a third party joins", func() {
			b.do("alpha-1", "calls", "make", third.Account().User, "--account", "lab", "--join", calls[0].ID)
			added = b.answerAt(third, func() error { return nil })
			b.must(added.AwaitTone(b.ctx, nearTone, steady), added.AwaitTone(b.ctx, farTone, steady))
		})
		b.must(added.HangUp(b.ctx), near.call.HangUp(b.ctx), testPhone{near.other.call}.released(b.ctx))
		b.until("no mixer is left", func() bool {
			return b.sumAt("alpha", "conclave_media_mixers")+b.sumAt("beta", "conclave_media_mixers") == 0
		})
	}
	b.do("beta-1", "billing", "verify")
}
