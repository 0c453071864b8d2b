package signaling

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/media/addresses"
)

const (
	// maxDatagram is the size in bytes above which a request uses TCP, if the peer accepts that (RFC 3261 section 18.1.1).
	maxDatagram = 1300
	// tcpProbe is the timeout of that connection attempt.
	tcpProbe = time.Second
)

// hop is where a request goes next.
type hop struct {
	network string // as in Via
	host    string // name or IP
	port    int    // 0: to be looked up
	node    string // set if the peer must prove by TLS that it is this node
	tlsName string // replaces host as the name that its certificate must have
	// anyNetwork is set if the URI names no transport, so that the DNS may choose another than UDP.
	anyNetwork bool
}

// hopOf reads the transport and address of a URI.
func hopOf(u *sip.Uri) (hop, error) {
	if !isSIP(u.Scheme) {
		return hop{}, fmt.Errorf("URI scheme %q cannot be called; use sip or sips", u.Scheme)
	}
	h := hop{network: "UDP", host: strings.Trim(destination(u), "[]"), port: u.Port, anyNetwork: true}
	for _, p := range u.UriParams {
		if strings.EqualFold(p.K, "transport") {
			h.network, h.anyNetwork = strings.ToUpper(p.V), false
		}
	}
	if h.network != "UDP" && h.network != "TCP" && h.network != "TLS" {
		return hop{}, fmt.Errorf("transport %q of a URI cannot be called; use udp, tcp or tls", h.network)
	}
	if u.Scheme == "sips" {
		h.network, h.anyNetwork = "TLS", false
	}
	return h, nil
}

// hopAlong returns the hop of the first route, or that of the target if there is none.
func hopAlong(routes []string, target *sip.Uri) (hop, error) {
	if len(routes) == 0 {
		return hopOf(target)
	}
	first, err := parseAddress(routes[0])
	if err != nil {
		return hop{}, fmt.Errorf("read the route set: %w", err)
	}
	return hopOf(&first.uri)
}

// destination returns a URI's maddr parameter, or else its host (RFC 3261 section 19.1.1).
func destination(u *sip.Uri) string {
	host := u.Host
	for _, p := range u.UriParams {
		if strings.EqualFold(p.K, "maddr") {
			host = p.V
		}
	}
	return host
}

func isSIP(scheme string) bool { return scheme == "sip" || scheme == "sips" }

// usualPort returns the hop's port, or its transport's default.
func (h hop) usualPort() uint16 {
	if h.port == 0 && h.network == "TLS" {
		return uint16(sip.DefaultTlsPort)
	}
	return uint16(cmp.Or(h.port, sip.DefaultUdpPort))
}

// flowTo returns a flow to an address of a hop. It keeps the local address of near.
func (tr *transport) flowTo(ctx context.Context, h hop, peer netip.AddrPort, near flow) (flow, error) {
	if h.network == "UDP" && len(tr.sockets) == 0 {
		h.network = "TCP"
	}
	if h.network != "UDP" {
		return tr.dialTCP(ctx, h, peer)
	}
	if u, ok := near.(*udpFlow); ok && u.from.Addr().Is4() == peer.Addr().Is4() {
		return &udpFlow{socket: u.socket, from: u.from, to: peer}, nil
	}
	return tr.datagramsFrom(tr.config.Service.Facing(peer.Addr()), peer)
}

// datagramsTo returns a UDP flow from the node's own address.
func (tr *transport) datagramsTo(peer netip.AddrPort) (flow, error) {
	fits := slices.IndexFunc(tr.sockets, func(s *udpSocket) bool { return supportsFamily(s.bound.Addr(), peer.Addr()) })
	if fits < 0 {
		return nil, fmt.Errorf("%w: no UDP socket can reach %s; listen on an address of its IP version", ErrTransport, peer)
	}
	s := tr.sockets[fits]
	f := &udpFlow{socket: s, from: s.bound, to: peer}
	if s.wildcard {
		f.from = netip.AddrPortFrom(addresses.Source(peer.Addr()), s.bound.Port())
	}
	return f, nil
}

// supportsFamily reports whether a socket bound to one address can send to the other's address family.
func supportsFamily(bound, peer netip.Addr) bool {
	return bound.Is4() == peer.Is4() || bound.Is6() && bound.IsUnspecified()
}

// supportsFamily reports whether we have a socket of an address's family.
func (tr *transport) supportsFamily(peer netip.Addr) bool {
	return slices.ContainsFunc(tr.addrs(), func(a Address) bool { return supportsFamily(a.Addr.Addr(), peer) })
}

// contactAddr returns the address at which a flow's peer reaches us: the local one or its NAT mapping, and for TCP with the listening
// port.
func (tr *transport) contactAddr(f flow) netip.AddrPort {
	a := f.local()
	port, kind, node := a.Port(), f.network(), nodeOf(f) != ""
	if node {
		kind = "TCP"
	}
	for _, l := range tr.listeners {
		bound := unmap(l.Addr().(*net.TCPAddr).AddrPort())
		if l.kind == kind && (bound.Addr().IsUnspecified() || bound.Addr() == a.Addr()) {
			port = bound.Port()
			break
		}
	}
	if node { // there is no NAT between nodes
		return netip.AddrPortFrom(a.Addr(), port)
	}
	return netip.AddrPortFrom(tr.config.Service.Advertised(tr.config.Public, a.Addr(), f.remote().Addr()), port)
}

func (tr *transport) contact(user string, f flow) string {
	if user != "" {
		user += "@"
	}
	return "<sip:" + user + tr.contactAddr(f).String() + transportParam(f) + ">"
}

// transportParam returns the URI parameter for a flow's transport. There is no wss (RFC 7118 section 5.2).
func transportParam(f flow) string {
	if isInternal(f) {
		return ";transport=internal" // no node can route that, so it never sends a request of the dialog to the network
	}
	return map[string]string{"TCP": ";transport=tcp", "TLS": ";transport=tls", "WS": ";transport=ws", "WSS": ";transport=ws"}[f.network()]
}

// focusContact returns the Contact of a focus. It identifies the call, so that the phone can subscribe.
func (tr *transport) focusContact(user, tag string, f flow) string {
	uri := strings.TrimSuffix(tr.contact(user, f), ">")
	return uri + ";" + tagParam + "=" + tag + ">" + isFocus
}

const isFocus = ";isfocus"

// outgoing is a request of ours before its flow is chosen.
type outgoing struct {
	method           string
	uri              sip.Uri
	routes           []string
	from, to, callID string
	cseq             uint32
	contact          string // empty: none
	maxForwards      int    // 0: 70
	headers          []Header
	sdp              []byte
	body             Header // type and text of a non-SDP body
	near             flow   // see flowTo
	fixed            flow   // the only flow to use, if alive
	hop              hop
	peer             netip.AddrPort
	auth             *digestClient
}

// encode builds the message, each time with a new branch.
func (o *outgoing) encode(tr *transport, f flow) *sip.Request {
	req := sip.NewRequest(sip.RequestMethod(o.method), o.uri)
	req.SetTransport(f.network())
	add := func(name, value string) {
		if value != "" {
			req.AppendHeader(sip.NewHeader(name, value))
		}
	}
	add("Via", "SIP/2.0/"+f.network()+" "+tr.contactAddr(f).String()+";rport;branch="+sip.RFC3261BranchMagicCookie+rand.Text())
	for _, r := range o.routes {
		add("Route", r)
	}
	add("Max-Forwards", strconv.Itoa(cmp.Or(o.maxForwards, 70)))
	add("From", o.from)
	add("To", o.to)
	add("Call-ID", o.callID)
	add("CSeq", strconv.FormatUint(uint64(o.cseq), 10)+" "+o.method)
	add("Contact", o.contact)
	add("User-Agent", tr.config.UserAgent)
	for _, h := range o.headers {
		add(h.Name, clean(h.Value))
	}
	req.SetBody(nil)
	setSDP(req, o.sdp)
	if o.body.Name != "" {
		req.AppendHeader(sip.NewHeader("Content-Type", o.body.Name))
		req.SetBody([]byte(o.body.Value))
	}
	return req
}

// prepare chooses the flow and builds the message. A request that is too large for a datagram uses TCP if the peer accepts that, or else
// fragmented UDP.
func (o *outgoing) prepare(ctx context.Context, tr *transport) (*sip.Request, flow, error) {
	body := o.sdp
	if o.body.Name != "" {
		body = []byte(o.body.Value)
	}
	o.headers = append(o.headers, o.auth.sign(o.method, o.uri.String(), body)...)
	f := o.fixed
	if f == nil || !f.alive() {
		var err error
		if f, err = tr.flowTo(ctx, o.hop, o.peer, o.near); err != nil {
			return nil, nil, err
		}
	}
	req := o.encode(tr, f)
	if f.network() == "UDP" && len(encode(req)) > maxDatagram && o.mayUseTCP() {
		ctx, cancel := context.WithTimeout(ctx, tcpProbe)
		defer cancel()
		if t, err := tr.dialTCP(ctx, hop{network: "TCP"}, o.peer); err == nil {
			return o.encode(tr, t), t, nil
		}
	}
	return req, f, nil
}

// cancelOf builds the CANCEL for our INVITE (RFC 3261 section 9.1).
func cancelOf(invite *sip.Request) *sip.Request {
	req := sip.NewRequest(sip.CANCEL, invite.Recipient)
	req.SetTransport(invite.Transport())
	for _, h := range invite.Headers() {
		switch fieldKey(h.Name()) {
		case "via", "route", "max-forwards", "from", "to", "call-id":
			req.AppendHeader(sip.NewHeader(h.Name(), h.Value()))
		case "cseq":
			number, _, _ := strings.Cut(h.Value(), " ")
			req.AppendHeader(sip.NewHeader("CSeq", number+" CANCEL"))
		}
	}
	req.SetBody(nil)
	return req
}

var errNoRoute = errors.New("no destination address")
