package e2e

import (
	"context"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// behindNAT is an office at 192.168.1.2, and a server at 198.51.100.2 that sees it at random ports of 198.51.100.1.
func behindNAT(t *testing.T, ctx context.Context) (office, server *netns.Namespace) {
	t.Helper()
	set := namespaces(t, ctx)
	router, err := set.Add(ctx, "router")
	must(t, err)
	attach := func(name, network string) *netns.Namespace {
		host, err := set.Add(ctx, name)
		must(t, err)
		must(t, router.AddBridge(ctx, name, netip.MustParsePrefix(network+".1/24")))
		must(t, router.Attach(ctx, name, host, netip.MustParsePrefix(network+".2/24"), netip.MustParseAddr(network+".1")))
		return host
	}
	office, server = attach("office", "192.168.1"), attach("server", "198.51.100")
	must(t, router.Sysctl("net/ipv4/ip_forward", "1"))
	filter(t, ctx, router, `table ip nat {
		chain out { type nat hook postrouting priority srcnat; ip saddr 192.168.1.0/24 snat to 198.51.100.1 random; }
		chain in { type filter hook prerouting priority raw; ip daddr 192.168.1.0/24 drop; }
	}
`)
	return office, server
}

// Four phones behind one NAT call two rooms at the same moment, and the node has two ports for RTP.
func TestOfficeBehindANAT(t *testing.T) {
	t.Parallel()
	const at = "198.51.100.2:5060"
	ctx := within(t, 3*time.Minute)
	office, server := behindNAT(t, ctx)
	n := node.Start(t, node.Options{In: server, RTPPorts: 4, Flags: []string{"--sip", at}})
	must(t, n.WaitReady(ctx))
	command(t, ctx, n, "rules", "add", "trust", "--position", "1", "--source", "198.51.100.1/32")
	command(t, ctx, n, "rooms", "add", "Sales", "--account", "conf1234", "--guest-code", "445566")
	last := linphone.Start(t, linphone.Options{Name: "caller3", Tone: tone.Caller(3), In: office})
	var phones []*baresip.Phone
	for i := range 3 {
		phones = append(phones, phone(t, i, baresip.Options{In: office, Local: "192.168.1.2"}))
	}
	var calls errgroup.Group
	calls.Go(func() error { return last.Call(ctx, number, at) })
	for _, p := range phones {
		calls.Go(func() error { return p.Call(ctx, number, at) })
	}
	must(t, calls.Wait())
	for i, code := range []string{guestCode, guestCode, "445566#"} {
		must(t, phones[i].SendDigits(ctx, code))
	}
	must(t, last.SendDigits("445566#"))
	joined(t, ctx, n, 4)
	for i, p := range phones {
		hearsExactly(t, ctx, p, 4, i^1)
	}
	must(t, last.Hears(ctx, tone.Caller(2), time.Second))
	must(t, last.HearsNone(ctx, tone.Caller(0), time.Second))
}

// An edge and the node behind it have one port for RTP each, so all calls between them have the same addresses.
func TestEdgeWithFewPorts(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "edge"})
	var phones []*baresip.Phone
	for i := range 3 {
		phones = append(phones, c.call(i, "edge"))
	}
	for i, p := range phones {
		hearsExactly(t, ctx, p, 3, (i+1)%3, (i+2)%3)
	}
}

// Two gateways send 120 calls each from one port, all with the same SSRC, and each into a room of its own. A phone in each room hears its
// gateway, and nothing of the other.
func TestGatewaysWithOnePort(t *testing.T) {
	testenv.Long(t)
	const calls = 120
	ctx := within(t, 3*time.Minute)
	// With the race detector, two cores are too slow for so many calls. The pairs of ports are too few for each call to have its own.
	n := node.Start(t, node.Options{Path: node.WithoutRace(t), RTPPorts: 2*calls + 10})
	must(t, n.WaitReady(ctx))
	var listeners []*baresip.Phone
	for i, code := range []string{"445566", "556677"} {
		addRoom(t, ctx, n, code, code, "9"+code[1:], "--entry-sound", "none")
		listeners = append(listeners, silent(t, "listener"+code))
		dialIn(t, ctx, n, listeners[i], code+"#")
		speech := pcap.New(pcap.PCMU).Sound(tone.Sine(8000, tone.Caller(i), -30, time.Minute))
		sipp.Start(t, sipp.Caller{Target: n.SIP(), Number: number, Load: sipp.Load{Calls: calls, Rate: 15, Limit: calls},
			Steps: []sipp.Step{sipp.Info(code + "#"), sipp.Play(speech)}})
	}
	joined(t, ctx, n, 2*calls+2)
	for i, p := range listeners {
		hearsExactly(t, ctx, p, 2, i)
		all, err := p.Heard()
		must(t, err)
		if share := tone.Share(all.Samples, all.Rate, 0, all.Duration(), tone.Caller(1-i)); share > 0.02 { // prompts have some of each tone
			t.Errorf("%s has heard the other gateway for %.0f %% of the time", p.Name(), 100*share)
		}
	}
	must(t, n.AwaitMetric(ctx, "conclave_rtp_port_pairs_in_use", nil, func(v float64) bool { return v >= calls && v <= calls+5 }))
}
