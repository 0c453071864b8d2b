package demux

import (
	"net/netip"
	"testing"
)

var at = netip.MustParseAddrPort

// port is a table whose calls have names.
type port struct {
	*Table[string]
	t        *testing.T
	sequence uint16
	payload  uint8 // the type of the next packets
}

func newPort(t *testing.T) *port { return &port{Table: NewTable[string](), t: t} }

func (p *port) add(name string, peer Peer) *Call[string] {
	c := &Call[string]{Value: name}
	p.Add(c, peer)
	return c
}

// talks adds a latched call.
func (p *port) talks(name string, peer Peer, from string, ssrc uint32) *Call[string] {
	p.t.Helper()
	peer.Source, peer.Heard = at(from), at(from).Addr()
	c := p.add(name, peer)
	p.gives(from, ssrc, name)
	return c
}

// gives checks that a packet is routed to the call want; "" means none.
func (p *port) gives(from string, ssrc uint32, want string) {
	p.t.Helper()
	p.sequence++
	got := ""
	if c := p.RTP(Packet{at(from), ssrc, p.sequence, p.payload}); c != nil {
		got = c.Value
	}
	if got != want {
		p.t.Errorf("a packet from %s with SSRC %d is given to %q, want %q", from, ssrc, got, want)
	}
}

func gateway(address string) Peer { return Peer{Host: at(address).Addr(), Signalled: at(address)} }

func behindNAT(signalsFrom string) Peer {
	return Peer{Host: netip.MustParseAddr(signalsFrom), Signalled: at("192.168.1.2:4000")}
}

func TestHostDistinguishesUnlatchedCalls(t *testing.T) {
	p := newPort(t)
	p.add("a", gateway("192.0.2.1:4000"))
	p.add("b", gateway("192.0.2.2:4000"))
	p.add("c", gateway("192.0.2.2:4002"))
	p.gives("192.0.2.1:5000", 1, "a")
	p.gives("192.0.2.2:5000", 2, "")
	p.gives("192.0.2.3:5000", 3, "")
	p.gives("192.0.2.2:4002", 4, "c")
}

func TestStreamOlderThanACallIsNotMatched(t *testing.T) {
	p := newPort(t)
	p.gives("192.0.2.1:5000", 1, "")
	p.Remove(p.talks("gone", behindNAT("192.0.2.1"), "192.0.2.1:5002", 2))
	p.add("new", behindNAT("192.0.2.1"))
	for range 3 {
		p.gives("192.0.2.1:5000", 1, "")
		p.gives("192.0.2.1:5002", 2, "")
		p.Age()
	}
	p.gives("192.0.2.1:5002", 3, "new") // the same phone has dialled again
}

func TestEarlyMediaGoesToNoOtherCall(t *testing.T) {
	p := newPort(t)
	p.add("phone", behindNAT("192.0.2.1"))
	rings := p.add("rings", Peer{Host: netip.MustParseAddr("198.51.100.1")})
	p.gives("198.51.100.2:4000", 1, "")
	p.Remove(rings)
	p.gives("198.51.100.2:4000", 1, "")
	p.gives("192.0.2.1:5000", 2, "phone")
}

func TestEarlyMediaFromTheGatewayOfAnotherCall(t *testing.T) {
	p := newPort(t)
	rings := p.add("rings", Peer{Host: netip.MustParseAddr("198.51.100.1")})
	p.add("comes in", gateway("198.51.100.2:4000"))
	p.gives("198.51.100.2:4002", 1, "")
	p.Update(rings, gateway("198.51.100.2:4002"))
	p.gives("198.51.100.2:4002", 1, "rings")
}

func TestEventsWithTheirOwnSSRCPassWhileAnotherCallRings(t *testing.T) {
	const from, audio, keys, earlyMedia, eventType = "192.0.2.1:4000", 1, 2, 3, 101
	p, peer := newPort(t), gateway(from)
	peer.Events[0] = eventType
	p.talks("talks", peer, from, audio)
	p.add("rings", Peer{Host: peer.Host})
	for range 2 * proof {
		p.payload = eventType
		p.gives(from, keys, "talks")
	}
	for range 2 * proof {
		p.payload = 0
		p.gives(from, audio, "talks")
		p.gives(from, earlyMedia, "")
		p.payload = eventType
		p.gives(from, keys, "talks")
		p.gives(from, earlyMedia, "")
	}
}

func TestAStreamIsFollowed(t *testing.T) {
	p := newPort(t)
	p.talks("a", behindNAT("192.0.2.1"), "192.0.2.1:5000", 1)
	p.talks("b", behindNAT("192.0.2.1"), "192.0.2.1:5002", 2)
	p.gives("192.0.2.1:6000", 3, "") // either may have restarted
	p.gives("192.0.2.1:5000", 1, "a")
	p.gives("192.0.2.1:6000", 3, "b")
	p.add("new", behindNAT("192.0.2.1"))
	p.gives("192.0.2.1:7000", 1, "a")
	p.gives("198.51.100.1:7000", 1, "a")
}

func TestCallsThatAreTakenOverAreKnownBySSRC(t *testing.T) {
	p := newPort(t)
	for i, name := range []string{"a", "b"} {
		peer := behindNAT("192.0.2.1")
		peer.Heard, peer.HeardSSRC = peer.Host, uint32(1+i)
		p.add(name, peer)
	}
	p.gives("192.0.2.1:5000", 2, "b")
	p.gives("192.0.2.1:5002", 1, "a")
	p.gives("198.51.100.1:5000", 1, "")
}

func TestAnSDPTakesNoStreamFromAnother(t *testing.T) {
	p := newPort(t)
	p.talks("first", gateway("192.0.2.1:4000"), "192.0.2.1:4000", 1)
	thief := gateway("192.0.2.1:4000")
	thief.SSRC = 1
	if c := p.add("thief", thief); !p.Clashes(c) {
		t.Error("it does not clash")
	}
	p.gives("192.0.2.1:4000", 1, "first")
	p.gives("192.0.2.1:4000", 2, "")
}

func TestASecondStreamFromOneAddress(t *testing.T) {
	p := newPort(t)
	p.talks("a", gateway("192.0.2.1:4000"), "192.0.2.1:4000", 1)
	p.gives("192.0.2.1:4000", 2, "a") // a transfer behind the gateway
	p.add("rings", Peer{Host: netip.MustParseAddr("192.0.2.1")})
	for range 2 * proof {
		p.gives("192.0.2.1:4000", 3, "")
		p.gives("192.0.2.1:4000", 2, "a")
	}
	for range proof - 1 {
		p.gives("192.0.2.1:4000", 4, "")
	}
	p.gives("192.0.2.1:4000", 4, "a")
}

func TestNodesAreToldApartBySSRC(t *testing.T) {
	p := newPort(t)
	p.add("a", Peer{Exact: true, Signalled: at("10.0.0.1:20000"), SSRC: 1})
	b := p.add("b", Peer{Exact: true})
	p.gives("10.0.0.1:20000", 2, "")
	p.Update(b, Peer{Exact: true, Signalled: at("10.0.0.1:20000"), SSRC: 2})
	p.gives("10.0.0.1:20000", 2, "b")
	p.gives("10.0.0.1:20000", 1, "a")
	if p.RTCP(at("10.0.0.1:20001"), 2) != b || p.RTCP(at("10.0.0.2:20001"), 2) != nil {
		t.Error("reports are not told apart")
	}
}

func TestReportOfAnEndedCallGoesToNoOther(t *testing.T) {
	for name, peer := range map[string]func(address string) Peer{
		"gateway":    gateway,
		"behind NAT": func(address string) Peer { return behindNAT(at(address).Addr().String()) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPort(t)
			stays := p.talks("stays", peer("192.0.2.1:4000"), "192.0.2.1:4000", 1)
			if p.RTCP(at("192.0.2.1:7001"), 9) != stays {
				t.Error("the only call of a host does not get its report with another SSRC")
			}
			p.Remove(p.talks("ends", peer("192.0.2.1:4002"), "192.0.2.1:4002", 2))
			for _, calls := range []string{"alone", "beside a call from another host"} {
				if p.RTCP(at("192.0.2.1:4003"), 2) != nil {
					t.Errorf("%s, a call gets the report of one that has ended", calls)
				}
				if p.RTCP(at("192.0.2.1:7001"), 1) != stays || p.RTCP(at("192.0.2.1:4000"), 9) != stays {
					t.Errorf("%s, a call does not get its own reports", calls)
				}
				p.add("other", gateway("192.0.2.2:4000"))
			}
			for range lingering {
				p.Age()
			}
			if p.RTCP(at("192.0.2.1:7001"), 9) != stays {
				t.Error("long after another call has ended, the only call of a host does not get its report with another SSRC")
			}
		})
	}
}

func TestNothingIsLeft(t *testing.T) {
	p := newPort(t)
	c := p.talks("a", behindNAT("192.0.2.1"), "192.0.2.1:5000", 1)
	p.Remove(c)
	for i := range uint32(3 * maxUnknownStreams) {
		p.gives("198.51.100.1:9", i, "")
	}
	if n := len(p.unknownStreams.recent); n > maxUnknownStreams {
		t.Errorf("%d strangers are remembered", n)
	}
	p.Age()
	p.Age()
	if n := p.Len() + len(p.unlatched) + len(p.holders) + len(p.hosts) + len(p.ssrcs) + len(p.byAddress) + len(p.byStream) + len(p.unknownStreams.older); n != 0 {
		t.Errorf("left: %+v", p.Table)
	}
}
