package leg

import (
	"net/netip"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// app is an Application that records its callbacks.
type app struct {
	Idle
	pressed []byte
	held    []bool
	over    bool
}

func (a *app) Pressed(d byte, _ Method) { a.pressed = append(a.pressed, d) }
func (a *app) Held(held bool)           { a.held = append(a.held, held) }
func (a *app) AudioFailed()             { a.over = true }
func (a *app) Broken()                  { a.over = true }
func (a *app) Over() bool               { return a.over }
func (a *app) Log() hclog.Logger        { return hclog.NewNullLogger() }

// open is a leg to a peer, at a node with addresses of both families, and others in front of a NAT.
func open(t *testing.T, p Peer) (*Leg, *app) {
	t.Helper()
	first := uint16(loopback.Ports(t, 2))
	ports, err := sockets.NewPorts(netip.MustParseAddr("127.0.0.1"), first, first+1, netip.IPv6Loopback())
	if err != nil {
		t.Fatal(err)
	}
	ports.Public = addresses.Public{netip.MustParseAddr("203.0.113.5")}
	a := &app{}
	l := New(&Config{Ports: ports, Registry: codec.Standard(), Media: engine.New(1), Clock: clockwork.NewRealClock()}, a)
	if err := l.Open(p); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l, a
}

// from is a peer whose signaling comes from an address.
func from(host string) Peer { return Peer{Peer: session.Peer{Host: netip.MustParseAddr(host)}} }
