package signaling

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// PendingInvite is an INVITE without a final response, as data. It lets another endpoint end the call if this one is lost.
// Its JSON is the format between nodes.
type PendingInvite struct {
	CallID string `json:"CallID"`
	// RequestURI is that of our INVITE. It is empty if the peer has sent the INVITE.
	RequestURI string `json:"RequestURI,omitempty"`
	// Headers are the fields that a CANCEL or a response must repeat.
	Headers []Header       `json:"Headers"`
	Network string         `json:"Network"`
	Peer    netip.AddrPort `json:"Peer"`           // where that message goes
	Host    string         `json:"Host,omitempty"` // the name in the peer's certificate
	Local   netip.AddrPort `json:"Local,omitzero"` // where the peer expects it from
	// Dialog is the early dialog, or nil if there is none yet.
	Dialog *DialogState `json:"Dialog,omitempty"`
}

func headersOf(m interface{ Headers() []sip.Header }) (list []Header) {
	for _, h := range m.Headers() {
		if fieldKey(h.Name()) != "content-length" {
			list = append(list, Header{h.Name(), h.Value()})
		}
	}
	return list
}

// Pending returns the INVITE that began an early dialog, or false if it has its final response.
func (d *Dialog) Pending() (PendingInvite, bool) {
	early := d.earlyState()
	if early == nil {
		return PendingInvite{}, false
	}
	in := early.invite
	in.mu.Lock()
	way, closed := in.responseTx, in.closed
	in.mu.Unlock()
	if closed != nil {
		return PendingInvite{}, false
	}
	p := in.pendingOn(way)
	p.Dialog = new(d.State())
	p.Dialog.LocalSDP = nil // it may have keys
	return p, true
}

func (in *Invite) pendingOn(way *serverTx) PendingInvite {
	p := PendingInvite{
		CallID: way.callID, Headers: headersOf(in.endpoint.response(way.message, 503, "", in.localTag)),
		Network: way.flow.network(), Peer: way.flow.remote(), Local: way.flow.local(), Host: way.via.host,
	}
	if u, is := way.flow.(*udpFlow); !is {
		// The connection will be gone, so the response needs a new one (RFC 3261 section 18.2.2).
		p.Peer = netip.AddrPortFrom(p.Peer.Addr(), hop{network: p.Network, port: way.via.port}.usualPort())
	} else if u.source.answers.IsValid() {
		p.Peer = u.source.answers
	}
	return p
}

// reportPending passes an INVITE to DialRequest.Pending. The function that it returns does so again for each provisional response
// that begins another early dialog.
func (l *leg) reportPending(invite *sip.Request, f flow) (progress func(*message)) {
	report := l.request.Pending
	if report == nil {
		return func(*message) {}
	}
	p := PendingInvite{
		CallID: l.dialog.CallID(), RequestURI: invite.Recipient.String(), Headers: headersOf(cancelOf(invite)),
		Network: f.network(), Peer: f.remote(), Local: f.local(), Host: l.hop.certificateName(),
	}
	report(p)
	return func(res *message) {
		early := l.sibling(nil, f)
		if early.initAsClient(res) != nil || early.state.RemoteTag == "" || p.Dialog != nil && p.Dialog.RemoteTag == early.state.RemoteTag {
			return
		}
		p.Dialog = new(early.State())
		l.reported = reportedDialog{p.Dialog.RemoteTag, l.endpoint.config.Clock.Now()}
		report(p)
	}
}

// cancelTimeout is how long the BYE of Terminate waits for the response to its CANCEL.
const cancelTimeout = 2 * time.Second

// Terminate ends a call that was ringing at a lost endpoint: with a CANCEL if that had sent the INVITE, or else with a 503, which
// lets a carrier try another node. An answer may have crossed the loss, unseen by this endpoint. So a BYE follows in the early
// dialog; a peer that knows of no answer responds to it with 481.
func (e *Endpoint) Terminate(ctx context.Context, p PendingInvite) error {
	f, err := e.transport.find(Flow{Network: p.Network, Local: p.Local, Remote: p.Peer})
	if err != nil || p.Network == "TLS" { // another connection to that address proves no name
		f, err = e.transport.flowTo(ctx, hop{network: p.Network, host: p.Host, port: int(p.Peer.Port())}, p.Peer, nil)
	}
	switch {
	case err != nil:
	case p.RequestURI != "" && p.Dialog != nil:
		// A peer that ignores rport responds to the lost endpoint. It needs the BYE all the same.
		brief, cancel := context.WithTimeout(ctx, cancelTimeout)
		defer cancel()
		err = e.cancelPending(brief, p, f)
		reached := e.byeEarly(ctx, *p.Dialog, f)
		if reached || err == nil {
			return nil
		}
	case p.RequestURI != "":
		err = e.cancelPending(ctx, p, f)
	default:
		err = e.rejectPending(ctx, p, f)
	}
	if err != nil {
		return fmt.Errorf("end the pending INVITE at %s: %w", p.Peer, err)
	}
	if p.Dialog != nil {
		e.byeEarly(ctx, *p.Dialog, f)
	}
	return nil
}

// NodeLost is the reason for ending a call because a node was lost before the answer: a temporary failure.
var NodeLost = Reason{Protocol: ProtocolQ850, Cause: 41, Text: "node-failure"}

// cancelPending repeats the Via of the lost endpoint, by which the peer finds the INVITE (RFC 3261 section 9.1). The response comes
// here all the same, because that Via has rport.
func (e *Endpoint) cancelPending(ctx context.Context, p PendingInvite, f flow) error {
	var uri sip.Uri
	if err := parseURI(p.RequestURI, &uri); err != nil {
		return err
	}
	req := sip.NewRequest(sip.CANCEL, uri)
	req.SetTransport(f.network())
	for _, h := range append(p.Headers, NodeLost.header()...) {
		req.AppendHeader(sip.NewHeader(h.Name, h.Value))
	}
	req.SetBody(nil)
	_, err := e.clients.exchange(ctx, req, f)
	return err
}

// rejectPending sends a datagram twice, because the ACK goes to the lost endpoint.
func (e *Endpoint) rejectPending(ctx context.Context, p PendingInvite, f flow) error {
	res := sip.NewResponse(503, Phrase(503))
	for _, h := range p.Headers {
		res.AppendHeader(sip.NewHeader(h.Name, h.Value))
	}
	res.SetBody(nil)
	if err := f.WriteMsg(res); err != nil {
		return err
	}
	e.stats.answered("INVITE", 503)
	pacing.Sleep(ctx, e.config.Clock, e.config.T1) // it also keeps the BYE from overtaking the response
	if f.network() == "UDP" {
		return f.WriteMsg(res)
	}
	return nil
}

func (e *Endpoint) byeEarly(ctx context.Context, st DialogState, f flow) (reached bool) {
	d := newDialog(e, nil, f)
	d.state = st
	d.state.LocalCSeq += RestoreLeap
	_, err := parseTarget(st.RemoteTarget)
	if err == nil {
		err = d.uac.bye(ctx, NodeLost.header())
	}
	if err != nil {
		e.logger.Debug("sending BYE in an early dialog failed", "call_id", st.CallID, "error", err)
	}
	return err == nil
}
