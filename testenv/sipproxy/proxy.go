package sipproxy

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/emiago/sipgo/sip"
)

// Proxy is a running proxy.
type Proxy struct {
	conn    *net.UDPConn
	local   netip.AddrPort
	gateway netip.AddrPort
	done    chan struct{}
}

// Serve runs a proxy on a socket, which it then owns. Requests whose Request-URI names the proxy go to the gateway.
func Serve(conn *net.UDPConn, gateway netip.AddrPort) *Proxy {
	_ = conn.SetReadBuffer(4 << 20) // as much as the system allows
	p := &Proxy{conn: conn, local: conn.LocalAddr().(*net.UDPAddr).AddrPort(), gateway: gateway, done: make(chan struct{})}
	go p.run()
	return p
}

// Close stops the proxy.
func (p *Proxy) Close() error {
	err := p.conn.Close()
	<-p.done
	return err
}

func (p *Proxy) run() {
	defer close(p.done)
	buffer := make([]byte, 64<<10)
	for {
		n, from, err := p.conn.ReadFromUDPAddrPort(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		m, err := sip.ParseMessage(slices.Clone(buffer[:n]))
		if err != nil || m.Via() == nil || m.To() == nil || m.CallID() == nil || m.CSeq() == nil {
			continue
		}
		switch m := m.(type) {
		case *sip.Request:
			p.forwardRequest(m, from)
		case *sip.Response:
			p.forwardResponse(m)
		}
	}
}

func (p *Proxy) forwardRequest(r *sip.Request, from netip.AddrPort) {
	if hops := r.MaxForwards(); hops != nil {
		if hops.Val() == 0 {
			if !r.IsAck() {
				p.send(sip.NewResponseFromRequest(r, sip.StatusTooManyHops, "Too Many Hops", nil), from)
			}
			return
		}
		hops.Dec()
	}
	if route := r.Route(); route != nil && resolve(route.Address.Host, route.Address.Port) == p.local {
		r.RemoveHeader("Route")
	}
	next := r.Recipient
	if route := r.Route(); route != nil {
		next = route.Address
	}
	to := resolve(next.Host, next.Port)
	if to == p.local {
		to = p.gateway
	}
	switch self := fmt.Sprintf("<sip:%v;lr>", p.local); {
	case r.Method == sip.REGISTER:
		r.PrependHeader(sip.NewHeader("Path", self))
	case !r.To().Params.Has("tag") && !r.IsCancel(), r.Method == sip.NOTIFY: // RFC 6665 section 4.3
		r.PrependHeader(sip.NewHeader("Record-Route", self))
	}
	via := r.Via()
	via.Params.Add("received", from.Addr().String())
	if via.Params.Has("rport") {
		via.Params.Add("rport", fmt.Sprint(from.Port()))
	}
	// Retransmissions, the CANCEL and the ACK of a refusal must get the branch of their INVITE.
	branch, _ := via.Params.Get("branch")
	sum := sha256.Sum256([]byte(branch + r.CallID().Value()))
	r.PrependHeader(sip.NewHeader("Via", fmt.Sprintf("SIP/2.0/UDP %v;branch=z9hG4bK%x", p.local, sum[:12])))
	p.send(r, to)
}

func (p *Proxy) forwardResponse(r *sip.Response) {
	if resolve(r.Via().Host, r.Via().Port) != p.local {
		return
	}
	r.RemoveHeader("Via")
	via := r.Via()
	if via == nil {
		return
	}
	received, _ := via.Params.Get("received")
	rport, _ := via.Params.Get("rport")
	port, _ := strconv.Atoi(rport)
	p.send(r, resolve(cmp.Or(received, via.Host), cmp.Or(port, via.Port)))
}

func (p *Proxy) send(m sip.Message, to netip.AddrPort) {
	_, _ = p.conn.WriteToUDPAddrPort([]byte(m.String()), to) // the endpoints retransmit
}

// resolve returns an invalid address for a host that is not numeric.
func resolve(host string, port int) netip.AddrPort {
	address, _ := netip.ParseAddr(host)
	return netip.AddrPortFrom(address, uint16(cmp.Or(port, 5060)))
}
