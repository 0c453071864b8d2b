package sites

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// victim is the node that takes the calls of the endpoints, and suffers the faults. Their other parties are at beta-1.
const victim = "alpha-2"

// outage is a column of the table in docs/operator/outages.md.
type outage struct {
	name string
	// survives tells whether a call must continue; nil: all must.
	survives func(e endpointKind, serviceAddresses bool) bool
	// bye is whether an endpoint that loses its call must get a BYE.
	bye   bool
	cause func(*trial)
	// keepsCalls is set if no call may move.
	keepsCalls bool
	// repair follows when the calls have ended.
	repair func(*trial)
}

func reachedByOthers(e endpointKind, serviceAddresses bool) bool {
	return e.reachable || e.reconnects || serviceAddresses && e.udp()
}

var outages = []outage{
	{name: "stall-2s", cause: stall(2 * time.Second)},
	{name: "stall-20s", cause: stall(20 * time.Second)},
	{name: "cut-5s", cause: cutFor(5*time.Second, "alpha", "beta", true)},
	{name: "cut-25s", cause: cutFor(25*time.Second, "alpha", "beta", true)},
	{name: "one-way-cut-5s", cause: cutFor(5*time.Second, "beta", "alpha", false)},
	{name: "one-way-cut-25s", cause: cutFor(25*time.Second, "alpha", "beta", false)},
	{name: "access-cut-25s", cause: cutFor(25*time.Second, "alpha", lab.Public, true)},
	{name: "drain", cause: func(t *trial) {
		t.drain(victim)
	}, repair: func(t *trial) { t.do("alpha-1", "nodes", "undrain", victim) }},
	{name: "stop", survives: reachedByOthers, bye: true, cause: func(t *trial) {
		t.drain(victim)
		t.must(t.process(victim).Stop(t.ctx))
	}, repair: func(t *trial) { t.putBack(victim) }},
	{name: "kill", survives: reachedByOthers, cause: func(t *trial) {
		t.process(victim).Kill()
		t.reportAudioGaps(time.Now())
	}, repair: func(t *trial) { t.must(t.process(victim).Restart(t.ctx)) }},
	{name: "kill-and-restart", survives: func(e endpointKind, _ bool) bool { return e.udp() || e.reconnects }, cause: func(t *trial) {
		t.process(victim).Kill()
		t.pass(5 * time.Second)
		t.must(t.process(victim).Restart(t.ctx))
	}},
}

func stall(d time.Duration) func(*trial) {
	return func(t *trial) {
		t.must(t.process(victim).Pause())
		t.pass(d)
		t.must(t.process(victim).Resume(), t.process(victim).WaitReady(t.ctx))
	}
}

func cutFor(d time.Duration, from, to string, bothWays bool) func(*trial) {
	return func(t *trial) {
		t.cutOneWay(from, to, "")
		if bothWays {
			t.cutOneWay(to, from, "")
		}
		t.pass(d)
		t.heal(from, to)
	}
}

// drain returns when the node has tried to move its calls: it has none, or says that it cannot move some.
func (t *trial) drain(node string) {
	t.Helper()
	t.do("beta-1", "nodes", "drain", node)
	t.until(node+" has tried to move its calls", func() bool {
		m := t.metrics(node)
		return m["conclave_calls"] == m["conclave_stuck_calls"]+t.reconnecting()
	})
	if t.metrics(node)["conclave_stuck_calls"] > 0 {
		t.until("the drain reports the calls that it waits for", func() bool {
			return strings.Contains(t.do("beta-1", "sites", "show", "alpha"), "No other node can reach")
		})
	}
}

func (t *trial) putBack(node string) {
	t.Helper()
	t.do("beta-1", "nodes", "undrain", node)
	t.must(t.process(node).Restart(t.ctx))
}

// All kinds at once would overload two cores. Service addresses serve only UDP.
func TestSurvivalAtOwnAddresses(t *testing.T)     { testSurvival(t, false, kindsWith(endpointKind.udp)) }
func TestSurvivalAtServiceAddresses(t *testing.T) { testSurvival(t, true, kindsWith(endpointKind.udp)) }
func TestSurvivalOnConnections(t *testing.T)      { testSurvival(t, true, kindsWith(endpointKind.connects)) }

// Each kind of endpoint has a call in a room and a two-party call through each outage. The result is the manual's table.
func testSurvival(t *testing.T, serviceAddresses bool, kinds []endpointKind) {
	testenv.Long(t)
	b := newBench(t, serviceAddresses)
	for _, o := range outages {
		if !t.Run(o.name, func(t *testing.T) { b.try(t, kinds, o) }) {
			return // the lab is in an unknown state
		}
	}
	b.finish()
}

func TestSurvivalOfARollingRestart(t *testing.T) {
	testenv.Long(t)
	b := newBench(t, true)
	restart := outage{cause: func(t *trial) {
		for _, n := range t.nodesOf("alpha") {
			t.do("beta-1", "nodes", "drain", n)
			t.must(t.process(n).Stop(t.ctx))
			t.putBack(n)
			t.awaitRest()
			t.awaitAudio(t.calls)
		}
	}}
	t.Run("UDP", func(t *testing.T) { b.try(t, kindsWith(endpointKind.udp), restart) })
	t.Run("phones that reconnect", func(t *testing.T) {
		b.try(t, kindsWith(func(e endpointKind) bool { return e.reconnects }), restart)
	})
	b.finish()
}

// The old address stays while phones behind a NAT have calls there, and ends after them.
func TestSurvivalOfAChangedServiceAddress(t *testing.T) {
	testenv.Long(t)
	b := newBench(t, true)
	own := b.process(victim).ServiceAddress
	restartWith := func(t *trial, address netip.Addr) {
		t.must(t.process(victim).Stop(t.ctx), t.SetServiceAddress(victim, address), t.process(victim).Restart(t.ctx))
	}
	isListed := func(t *trial, a netip.Addr) bool {
		return strings.Contains(t.do("beta-1", "sites", "show", "alpha"), a.String())
	}
	kinds := kindsWith(func(e endpointKind) bool { return e.name == "nat" })
	for name, address := range map[string]netip.Addr{"replaced": own.Next().Next(), "deleted": {}} {
		t.Run(name, func(t *testing.T) {
			b.try(t, kinds, outage{cause: func(t *trial) {
				restartWith(t, address)
				t.until("the new address is there", func() bool { return !address.IsValid() || isListed(t, address) })
				t.pass(30 * time.Second) // longer than an address waits for its calls
			}, repair: func(t *trial) {
				t.until("the old address has ended", func() bool { return !isListed(t, own) })
				restartWith(t, own)
			}})
		})
	}
	b.finish()
}

// Both parties are behind a NAT, at two sites. After each fault their packets pass untouched again.
func TestSurvivalOfABridge(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Nftables)
	b := &bench{program: node.Several(t), serviceAddresses: true, farNode: "beta-2"}
	b.world = newWorldOf(t, b.program, lab.Spec{Public: true, ServiceAddresses: true}, 3, 3)
	(&trial{bench: b}).awaitRest()
	b.ListenFor(nearTone)
	b.ListenFor(farTone)
	var err error
	b.remote, err = b.Endpoint(b.ctx, lab.Public, endpoint.NAT)
	b.must(err)
	kinds := kindsWith(func(e endpointKind) bool { return e.name == "nat" })
	b.provision(kinds)
	b.try(t, kinds, outage{cause: func(t *trial) {
		for _, fault := range []func(*trial){
			cutFor(5*time.Second, "alpha", "beta", true), cutFor(25*time.Second, "alpha", "beta", true),
			func(t *trial) { t.process(victim).Kill() }, func(t *trial) { t.process(t.farNode).Kill() },
		} {
			fault(t)
			t.awaitAudio(t.calls)
			t.awaitPassthrough(2)
		}
	}, repair: func(t *trial) { t.must(t.process(victim).Restart(t.ctx), t.process(t.farNode).Restart(t.ctx)) }})
	b.finish()
}

func TestSurvivalOfUnluckyTiming(t *testing.T) {
	testenv.Long(t)
	b := newBench(t, false)
	open := endpointKinds[:1]
	t.Run("the phone's own re-INVITE waits at the dead node", func(t *testing.T) {
		b.try(t, open, outage{cause: func(t *trial) {
			t.process(victim).Kill()
			t.each(t.calls, 15*time.Second, func(ctx context.Context, s *subject) error { // it answers 491 for that long
				if s.near.(testPhone).Hold(ctx) == nil {
					return errors.New("the failover was faster than the phone's re-INVITE")
				}
				return nil
			})
		}, repair: func(t *trial) { t.must(t.process(victim).Restart(t.ctx)) }})
	})
	t.Run("the phone hangs up at the dead node", func(t *testing.T) {
		b.try(t, open, outage{survives: func(endpointKind, bool) bool { return false }, cause: func(t *trial) {
			t.process(victim).Kill()
			t.each(t.calls, 100*time.Millisecond, func(ctx context.Context, s *subject) error {
				_ = s.near.hangUp(ctx) // nobody answers the BYE
				return nil
			})
			t.each(t.calls, 30*time.Second, func(ctx context.Context, s *subject) error { return s.endFar(ctx) }) // sooner than a timeout
		}, repair: func(t *trial) { t.must(t.process(victim).Restart(t.ctx)) }})
	})
	t.Run("a node thaws without its site", func(t *testing.T) {
		b.try(t, open, outage{cause: func(t *trial) {
			t.must(t.process(victim).Pause())
			t.pass(20 * time.Second)
			others := t.nodesOf("alpha", victim)
			for _, n := range others {
				t.must(t.CutNodes(t.ctx, victim, n), t.CutNodes(t.ctx, n, victim))
			}
			t.must(t.process(victim).Resume())
			t.pass(15 * time.Second)
			for _, n := range others {
				t.must(t.HealNodes(t.ctx, victim, n), t.HealNodes(t.ctx, n, victim))
			}
		}})
	})
	b.finish()
}
