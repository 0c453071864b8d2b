package caller

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// dialog has the state from which the requests of a call, a subscription or a registration are built. Its owner locks it.
type dialog struct {
	id        string // Call-ID
	tag       string // ours
	remoteTag string
	from, to  sip.Uri
	contact   sip.Uri        // ours
	target    sip.Uri        // the node's Contact
	next      netip.AddrPort // where requests are sent
	routes    []sip.Uri      // the route set; all are loose routers
	transport Transport
	cseq      uint32 // of our last request
	theirs    uint32 // of the node's last request
}

func (p *Phone) newDialog(from, to string, node netip.AddrPort) dialog {
	ours := uri(from, p.local)
	d := dialog{transport: UDP, id: sip.GenerateTagN(20), tag: sip.GenerateTagN(10), from: ours, contact: ours,
		to: sip.Uri{Scheme: "sip", User: to, Host: node.Addr().String()}, target: uri(to, node), next: node}
	if domain := p.options.Domain; domain != "" {
		d.from.Host, d.to.Host = domain, domain
	}
	if p.streams != nil {
		d.transport = p.options.Transport
		d.contact.UriParams = sip.HeaderParams{{K: "transport", V: string(d.transport)}}
		d.target.UriParams = d.contact.UriParams.Clone()
	}
	if proxy := p.options.Proxy; proxy.IsValid() {
		route := uri("", proxy)
		route.UriParams = append(d.contact.UriParams.Clone(), sip.HeaderKV{K: "lr"})
		d.routes, d.next = []sip.Uri{route}, proxy
	}
	return d
}

func uri(user string, at netip.AddrPort) sip.Uri {
	return sip.Uri{Scheme: "sip", User: user, Host: at.Addr().String(), Port: int(at.Port())}
}

// newRequest returns the next request of the dialog.
func (d *dialog) newRequest(method sip.RequestMethod) *sip.Request {
	if method != sip.ACK {
		d.cseq++
	}
	r := sip.NewRequest(method, d.target)
	via := &sip.ViaHeader{ProtocolName: "SIP", ProtocolVersion: "2.0", Transport: strings.ToUpper(string(d.transport)),
		Host: d.contact.Host, Port: d.contact.Port, Params: sip.NewParams()}
	via.Params.Add("branch", sip.GenerateBranchN(16))
	via.Params.Add("rport", "")
	r.AppendHeader(via)
	for _, route := range d.routes {
		r.AppendHeader(&sip.RouteHeader{Address: route})
	}
	from := &sip.FromHeader{Address: d.from, Params: sip.NewParams()}
	from.Params.Add("tag", d.tag)
	r.AppendHeader(from)
	to := &sip.ToHeader{Address: d.to, Params: sip.NewParams()}
	if d.remoteTag != "" {
		to.Params.Add("tag", d.remoteTag)
	}
	r.AppendHeader(to)
	id, hops := sip.CallIDHeader(d.id), sip.MaxForwardsHeader(70)
	r.AppendHeader(&id)
	r.AppendHeader(&sip.CSeqHeader{SeqNo: d.cseq, MethodName: method})
	r.AppendHeader(&hops)
	r.AppendHeader(&sip.ContactHeader{Address: d.contact})
	r.SetBody(nil)
	return r
}

// follow sends later requests to a Contact (RFC 3261 section 12.2.1.2), which after a failover is another node.
func (d *dialog) follow(contact *sip.ContactHeader) {
	if contact == nil {
		return
	}
	hop := contact.Address
	if len(d.routes) > 0 {
		hop = d.routes[0]
	}
	address, err := netip.ParseAddr(hop.Host)
	if err != nil {
		return // there is no DNS here
	}
	port := uint16(hop.Port)
	switch {
	case port == 0 && d.transport == TLS:
		port = 5061
	case port == 0:
		port = 5060
	}
	d.target, d.next = contact.Address, netip.AddrPortFrom(address, port)
}

// recordRoute takes the route set from the message that establishes the dialog (RFC 3261 section 12.1).
func (d *dialog) recordRoute(m sip.Message) {
	d.routes = nil
	for _, h := range m.GetHeaders("Record-Route") {
		if route, ok := h.(*sip.RecordRouteHeader); ok {
			d.routes = append(d.routes, route.Address)
		}
	}
	if _, response := m.(*sip.Response); response {
		slices.Reverse(d.routes)
	}
}

// header returns a header's value, or "" if the request lacks it.
func header(r *sip.Request, name string) string {
	if h := r.GetHeader(name); h != nil {
		return h.Value()
	}
	return ""
}
