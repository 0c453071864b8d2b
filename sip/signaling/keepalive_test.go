package signaling

import (
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestKeepAliveHoldsTheNATOfADialogOpen(t *testing.T) {
	for name, c := range map[string]struct {
		nat, firewall bool
		want          int
	}{"behind a NAT": {true, false, 2}, "behind a firewall": {false, true, 2}, "reachable": {false, false, 0}} {
		t.Run(name, func(t *testing.T) {
			h, clock := newAnswering(), clockwork.NewFakeClock()
			p := newPeer(t, address0(serve(t, Config{Clock: clock}, h), "udp"))
			send := func(request string) {
				if c.nat {
					request = strings.Replace(request, "/UDP "+p.wire.addr(), "/UDP 10.244.1.5:5060", 1)
				}
				p.send(request)
			}
			send(p.request("INVITE", "", 1, testOffer))
			p.remote = tagOf(p.expect("INVITE", 200).get("to"))
			send(p.request("ACK", "", 1, ""))
			d := wait(t, h.dialogs, "the dialog")
			for range 45 {
				d.KeepAlive(c.firewall)
				d.KeepAlive(c.firewall) // as another call of a trunk would
				clock.Advance(time.Second)
			}
			send(p.request("BYE", "", 2, ""))
			got := 0
			for m := p.next(); m.get("cseq") != "2 BYE"; m = p.next() {
				if m.method != "OPTIONS" {
					continue
				}
				got++
				if _, bad := check(m); bad != nil || m.uri != d.State().RemoteTarget || m.get("call-id") == p.callID {
					t.Errorf("the keep-alive for %s is malformed or in the dialog: %v", m.uri, bad)
				}
			}
			if got != c.want {
				t.Errorf("%d keep-alives in 45 s, want %d", got, c.want)
			}
		})
	}
}
