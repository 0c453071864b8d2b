package callflow

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// party answers each call, and hangs up at once. Its handler knows no media.
type party struct {
	answer func(offer []byte) ([]byte, error)
	calls  atomic.Int64
}

func (p *party) ServeInvite(ctx context.Context, in *signaling.Invite) {
	answer, err := p.answer(in.Offer())
	if err != nil {
		_ = in.Reject(signaling.Rejection{Status: 488})
		return
	}
	if d, _, err := in.Accept(ctx, answer, nobodysDialog{}); err == nil {
		_ = d.Hangup(ctx, signaling.Reason{})
		p.calls.Add(1)
	}
}

// nobodysDialog is a dialog whose only event is its end.
type nobodysDialog struct{ signaling.DialogHandler }

func (nobodysDialog) Ended(signaling.End) {}

// BenchmarkCallsOut calls a party who answers and hangs up: with SIP alone, and into a conference with audio, billing and trace. It
// reports the CPU time per call, including the callee's, and the resulting calls per second and core.
func BenchmarkCallsOut(b *testing.B) {
	const atOnce = 16
	for _, whole := range []bool{false, true} {
		b.Run(map[bool]string{false: "SIP alone", true: "whole call"}[whole], func(b *testing.B) {
			p := newPair(b, 1_000_000*money.Unit)
			h := p.handset(0, 0)
			called := &party{answer: h.Offer}
			addr := loopback.Address(loopback.Ports(b, 1))
			sip, err := signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: addr}}, Logger: hclog.NewNullLogger(), Clock: clockwork.NewRealClock()}, called)
			p.must(err)
			for _, e := range []*signaling.Endpoint{sip, p.nodes["a"].sip} {
				e.Trust([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}) // as many calls as there are
			}
			p.run(sip.Run)
			p.phone.set(addr)
			core := p.nodes["a"].engine
			offer, err := h.LocalOffer()
			p.must(err)
			before := processorTime()
			b.ResetTimer()
			var group sync.WaitGroup
			next := atomic.Int64{}
			for range atOnce {
				group.Go(func() {
					for next.Add(1) <= int64(b.N) {
						if whole {
							if _, err := core.Dialer.Invite(b.Context(), outbound.Invitation{Room: conference.Spec{Room: p.room}, To: dialplan.Number(personNumber), By: "test"}); err != nil {
								b.Error(err)
								return
							}
							for core.Calls() > atOnce { // there are 50 pairs of ports
								time.Sleep(time.Millisecond)
							}
							continue
						}
						if _, _, err := p.nodes["a"].sip.Dial(b.Context(), signaling.DialRequest{Target: "sip:x@" + p.phone.get(), Offer: offer}, nobodysDialog{}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			group.Wait()
			p.eventually("all calls are over", func() bool { return core.Calls() == 0 && called.calls.Load() >= int64(b.N) })
			used := processorTime() - before
			b.ReportMetric(float64(used.Microseconds())/float64(b.N), "µs-cpu/call")
			b.ReportMetric(float64(b.N)/used.Seconds(), "calls/core-second")
		})
	}
}

func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
