package e2e

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// namespaces last as long as the test.
func namespaces(t *testing.T, ctx context.Context) *netns.Set {
	t.Helper()
	tools.NeedNamespaces(t)
	set, err := netns.New(ctx)
	must(t, err)
	t.Cleanup(func() {
		if err := set.Close(); err != nil {
			t.Error(err)
		}
	})
	return set
}

// bothFamilies is a machine that reaches the world by IPv4 and by IPv6, as far as its programs
// can tell. Linphone there offers an IPv6 address, and calls by IPv4 all the same.
func bothFamilies(t *testing.T, ctx context.Context) *netns.Namespace {
	t.Helper()
	machine, err := namespaces(t, ctx).Add(ctx, "both")
	must(t, err)
	must(t, machine.Sysctl("net/ipv6/conf/all/disable_ipv6", "0"))
	must(t, machine.IP(ctx, "link add eth0 type veth peer name world", "link set world up", "link set eth0 up",
		"address add 192.0.2.10/24 dev eth0", "route add default via 192.0.2.1",
		"address add 2001:db8::10/64 dev eth0 nodad", "route add default via 2001:db8::1"))
	return machine
}

// A Linphone with its own settings and a baresip hear one another, also after the
// Linphone has held its call.
func TestLinphone(t *testing.T) {
	for _, c := range []struct {
		name string
		ice  bool
		at   func(*node.Node) string
	}{
		{"by IPv4", false, (*node.Node).SIP},
		{"by IPv4 with ICE", true, (*node.Node).SIP},
		{"by IPv6", false, (*node.Node).SIP6},
		{"by IPv6 with ICE", true, (*node.Node).SIP6},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			machine := bothFamilies(t, ctx)
			n := node.Start(t, node.Options{In: machine, IPv6: true})
			must(t, n.WaitReady(ctx))
			a := linphone.Start(t, linphone.Options{Name: "caller0", Tone: tone.Caller(0), In: machine, ICE: c.ice})
			must(t, a.Call(ctx, number, c.at(n)))
			must(t, a.SendDigits(guestCode))
			b := phone(t, 1, baresip.Options{In: machine})
			dialIn(t, ctx, n, b, hostCode)
			joined(t, ctx, n, 2)
			hear := func() {
				t.Helper()
				must(t, a.Hears(ctx, tone.Caller(1), time.Second))
				must(t, a.HearsNone(ctx, tone.Caller(0), time.Second))
				hearsExactly(t, ctx, b, 2, 0)
			}
			hear()
			must(t, a.Hold(ctx))
			must(t, b.HearsNone(ctx, time.Second, tone.Caller(0)))
			must(t, a.Resume(ctx))
			hear()
			must(t, a.Hangup(ctx))
			joined(t, ctx, n, 1)
		})
	}
}
