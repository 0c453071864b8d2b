package caller

import (
	"net/netip"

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
	cseq      uint32         // of our last request
	theirs    uint32         // of the node's last request
}

func newDialog(local netip.AddrPort, from, to string, node netip.AddrPort) dialog {
	ours := uri(from, local)
	return dialog{id: sip.GenerateTagN(20), tag: sip.GenerateTagN(10), from: ours, contact: ours,
		to: sip.Uri{Scheme: "sip", User: to, Host: node.Addr().String()}, target: uri(to, node), next: node}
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
	via := &sip.ViaHeader{ProtocolName: "SIP", ProtocolVersion: "2.0", Transport: "UDP", Host: d.contact.Host, Port: d.contact.Port,
		Params: sip.NewParams()}
	via.Params.Add("branch", sip.GenerateBranchN(16))
	via.Params.Add("rport", "")
	r.AppendHeader(via)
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
	address, err := netip.ParseAddr(contact.Address.Host)
	if err != nil {
		return // there is no DNS here
	}
	port := uint16(contact.Address.Port)
	if port == 0 {
		port = 5060
	}
	d.target, d.next = contact.Address, netip.AddrPortFrom(address, port)
}

// header returns a header's value, or "" if the request lacks it.
func header(r *sip.Request, name string) string {
	if h := r.GetHeader(name); h != nil {
		return h.Value()
	}
	return ""
}
