package signaling

import (
	"context"
	"math"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"
)

// notifyHeaders is the size of a NOTIFY without its body, our address and the texts of its dialog, in bytes.
const notifyHeaders = 310

// Notification is a NOTIFY. With neither a reason nor a body, it says that the subscription is pending.
type Notification struct {
	CSeq uint32
	// Lasts is the time that the subscription has left.
	Lasts time.Duration
	// Reason terminates the subscription (RFC 6665 section 4.1.3). It may have parameters.
	Reason      string
	ContentType string
	Body        []byte
}

func (n Notification) content() (state, body Header) {
	value, expires := "pending", ";expires="+inSeconds(max(n.Lasts, time.Second))
	if len(n.Body) > 0 {
		value, body = "active", Header{n.ContentType, string(n.Body)}
	}
	if n.Reason != "" {
		value, expires = "terminated;reason="+n.Reason, ""
	}
	return Header{"Subscription-State", value + expires}, body
}

// Room returns how many bytes of a body let a NOTIFY fit into one datagram.
func (d *EventDialog) Room(contentType string) int {
	if d.Flow.Network != "UDP" {
		return math.MaxInt
	}
	room := maxDatagram - notifyHeaders - 2*len(d.Flow.Local.String()) - d.textSize() - len(contentType)
	if len(d.Routes) > 0 {
		room -= proxyHeaders
	}
	return max(room, 1)
}

// Notify sends a NOTIFY and waits for its final response. The dialog may have begun at another node. A refusal is a *StatusError;
// ErrTimeout and ErrTransport stand for no response at all.
func (s *EventServer) Notify(ctx context.Context, d *EventDialog, n Notification) error {
	e := s.endpoint
	var target sip.Uri
	if err := parseURI(d.Target, &target); err != nil {
		return err
	}
	target.Headers = nil
	f, err := e.transport.eventFlow(ctx, d, &target)
	if err != nil {
		return err
	}
	now := e.config.Clock.Now()
	e.transport.held.hold(nameOf(f), now.Add(n.Lasts), now)

	state, body := n.content()
	o := &outgoing{
		method: "NOTIFY", callID: d.CallID, cseq: n.CSeq, from: d.LocalURI + ";tag=" + d.LocalTag, to: d.RemoteURI,
		contact: e.transport.eventContact(d, f), headers: []Header{{"Event", d.Event}, state}, body: body,
	}
	o.uri, o.routes = route(target, d.Target, d.Routes)
	if d.RemoteTag != "" {
		o.to += ";tag=" + d.RemoteTag
	}
	req := o.encode(e.transport, f)
	if n.ContentType == ConferenceType && f.network() == "UDP" { // a roster may need TCP; other documents fit into a datagram
		o.fixed, o.peer = f, f.remote()
		req, f, err = o.prepare(ctx, e.transport)
		if err != nil {
			return err
		}
	}
	res, err := e.clients.exchange(ctx, req, f)
	return failureOf(res, err)
}

// eventFlow returns the flow of a dialog. If that was a TCP connection, a new one may be opened, but only to the same host.
func (tr *transport) eventFlow(ctx context.Context, d *EventDialog, target *sip.Uri) (flow, error) {
	for _, s := range tr.sockets { // a NAT lets only the address through to which the phone has sent
		if d.Flow.Network == "UDP" && s.bound == d.Flow.Local {
			return &udpFlow{socket: s, from: s.bound, to: d.Flow.Remote}, nil
		}
	}
	f, closed := tr.find(d.Flow)
	if closed == nil || d.Flow.Network != "TCP" {
		return f, closed
	}
	next, err := hopAlong(d.Routes, target)
	if host, _ := netip.ParseAddr(next.host); err != nil || host.Unmap() != d.Flow.Remote.Addr() {
		return nil, closed
	}
	ctx, cancel := context.WithTimeout(ctx, tcpProbe)
	defer cancel()
	if f, err = tr.flowTo(ctx, hop{network: "TCP"}, netip.AddrPortFrom(d.Flow.Remote.Addr(), next.usualPort()), nil); err != nil {
		return nil, closed
	}
	return f, nil
}

// eventContact has the user that was subscribed to, so that the same call rules apply to a refresh.
func (tr *transport) eventContact(d *EventDialog, f flow) string {
	var entity sip.Uri
	_ = parseURI(d.Entity, &entity) // it has been checked
	return tr.contact(escapeUser(uriUser(&entity)), f)
}
