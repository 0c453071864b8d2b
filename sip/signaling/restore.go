package signaling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/addresses"
)

// CauseElsewhere means that the dialog continues at another node (Dialog.Abandon).
const CauseElsewhere Cause = "elsewhere"

// RestoreLeap is how far the CSeq of a restored dialog is ahead of the last that is known:
// the node that had the dialog may have sent more requests since. The peer accepts any
// higher number (RFC 3261 section 12.2.2).
const RestoreLeap = 1 << 10

const (
	// ProbeLeap is ahead of the ordinary requests of the node that has a dialog, and behind a takeover's.
	ProbeLeap = RestoreLeap / 2
	// FenceLeap is ahead of all requests of nodes that try to take a dialog over.
	FenceLeap = 8 * RestoreLeap
	// PassingLeap is ahead of the fences of a site that has died, even if a call has failed over there and was fenced again.
	PassingLeap = 4 * FenceLeap
	// ArrivalLeap is ahead of all requests of the site that a dialog was taken from, its fences included.
	ArrivalLeap = 8 * FenceLeap
)

// Restore continues another endpoint's dialog. It sends nothing: the peer learns the new Contact from a Reinvite, and its requests to the
// old one are lost until then. h receives all further events.
//
// It fails if the dialog is already here, the endpoint is at its dialog limit, or the peer is unreachable. A failed TCP connection gives
// ErrTransport.
func (e *Endpoint) Restore(ctx context.Context, st DialogState, h DialogHandler) (*Dialog, error) {
	d, err := e.restore(ctx, st, h)
	if err != nil {
		return nil, fmt.Errorf("restore the dialog %s: %w", st.CallID, err)
	}
	return d, nil
}

func (e *Endpoint) restore(ctx context.Context, st DialogState, h DialogHandler) (*Dialog, error) {
	if _, err := parseTarget(st.RemoteTarget); err != nil {
		return nil, err
	}
	if st.CallID == "" || st.LocalTag == "" {
		return nil, errors.New("its state has no Call-ID or tag")
	}
	if e.dialogs.size() >= e.config.Limits.MaxDialogs {
		return nil, &StatusError{Status: 503, Reason: "too many dialogs on this node"}
	}
	wrapped, tentative := h.(Tentative)
	if tentative {
		h = wrapped.DialogHandler
	}
	d := newDialog(e, h, nil)
	d.state, d.tentative = st, tentative
	d.state.RouteSet = slices.Clone(st.RouteSet)
	d.state.LocalCSeq += RestoreLeap
	d.localSDP = slices.Clone(st.LocalSDP)
	d.uac.auth = newDigestClient(st.Credentials) // without nonces, whose counts may have advanced; the peer challenges again
	var err error
	d.timer = sessionTimer{interval: st.SessionExpires, weRefresh: st.WeRefresh, started: e.config.Clock.Now()}
	if d.flow, err = e.flowFor(ctx, d); err != nil {
		return nil, err
	}
	if u, is := d.flow.(*udpFlow); is {
		if d.flow, err = e.transport.datagramsFrom(st.Local.Addr(), u.to); err != nil {
			return nil, err
		}
		d.flow.(*udpFlow).source.nat = st.BehindNAT
	}
	d.state.LocalContact = e.transport.contact("", d.flow)
	if st.Focus {
		d.state.LocalContact = e.transport.focusContact("", st.LocalTag, d.flow)
	}
	if st.Initiator {
		d.state.LocalContact = withSchemeOf(st.RemoteURI, d.state.LocalContact, d.flow)
	}
	d.established = true
	close(d.settled)
	if !e.dialogs.addNew(d) {
		return nil, errors.New("the dialog exists at this node already")
	}
	if !d.worker.serve() {
		e.dialogs.remove(d)
		return nil, errStopped
	}
	return d, nil
}

// flowFor returns a flow to the peer of a dialog restored from another endpoint.
func (e *Endpoint) flowFor(ctx context.Context, d *Dialog) (flow, error) {
	if d.state.Network == Internal {
		return e.transport.internal, nil
	}
	if name := d.state.TLSName; name != "" {
		return e.transport.flowTo(ctx, hop{network: "TLS", host: name}, d.state.Peer, nil)
	}
	if t := e.transport.connections.to(d.state.Network, d.state.Peer); t != nil && d.state.Registered {
		return t, nil
	}
	if st := d.state; st.Network == "UDP" && (len(st.RouteSet) == 0 || st.Registered) && st.Peer.IsValid() || isWebSocket(st.Network) {
		return e.transport.flowTo(ctx, hopBy(st.Network, st.Peer), st.Peer, nil)
	}
	next, err := d.uac.reachBy(d.state.Network)
	if err != nil {
		return nil, err
	}
	if d.state.Initiator && next.leftToDNS() {
		next.network = d.state.Network
	}
	peers, err := next.resolve(ctx)
	peers = prefer(peers, func(a netip.AddrPort) bool { return a == d.state.Peer })
	if err != nil {
		return nil, err
	}
	if len(peers) == 0 {
		return nil, errNoRoute
	}
	if from := d.state.Peer; from.IsValid() && !addresses.Plausible(peers[0].Addr(), from.Addr()) {
		return e.transport.flowTo(ctx, hopBy(d.state.Network, from), from, nil)
	}
	return e.transport.flowTo(ctx, next, peers[0], nil)
}

// NextHop is the server that the requests of a dialog go to. Its JSON is the format between nodes.
type NextHop struct {
	Target  string `json:"Target"` // a URI with an IP address
	TLSName string `json:"TLSName,omitempty"`
}

// NextHop returns the dialog's next hop, unless only the node with the peer's NAT binding or connection can reach it.
func (s DialogState) NextHop() (_ NextHop, found bool) {
	if s.BehindNAT || s.Registered || s.Network == Internal || isWebSocket(s.Network) || !s.Peer.IsValid() {
		return NextHop{}, false
	}
	to, name := s.Peer, s.TLSName
	if s.Network != "UDP" && !s.Initiator { // the peer listens at another port than its connection came from
		first := "<" + s.RemoteTarget + ">"
		if len(s.RouteSet) > 0 {
			first = s.RouteSet[0]
		}
		a, err := parseAddress(first)
		if err != nil {
			return NextHop{}, false
		}
		port := 5060
		if s.Network == "TLS" {
			port, name = 5061, a.uri.Host
		}
		to = netip.AddrPortFrom(to.Addr(), uint16(cmp.Or(a.uri.Port, port)))
	}
	return NextHop{Target: "sip:" + to.String() + ";transport=" + strings.ToLower(s.Network), TLSName: name}, true
}

// Tentative, as the handler for Restore, makes the dialog end without a BYE and without DialogHandler.Ended, until Dialog.Confirm. The
// call may still be at its old node.
type Tentative struct{ DialogHandler }

// Confirm ends the effect of Tentative, once the peer has answered in the dialog. A late copy of its INVITE then begins no new call.
// Confirm returns an *EndedError if the dialog has ended.
func (d *Dialog) Confirm() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.finished {
		return &EndedError{d.end.Get()}
	}
	d.tentative = false
	d.endpoint.dialogs.add(d)
	return nil
}

// Reassert is Negotiate for a dialog that another node has tried to take over. That node's re-INVITE may have arrived, or may still
// arrive: this one undoes it, or makes the peer refuse it. Its CSeq exceeds floor. Without a response the dialog continues.
func (d *Dialog) Reassert(ctx context.Context, floor uint32, offer func() ([]byte, error), answered func(answer []byte) error) error {
	floor = d.raiseCSeq(floor)
	err := d.uac.reinvite(ctx, offer, answered, func(error) {})
	if refused, is := errors.AsType[*StatusError](err); is && d.uac.outranked(refused.Status, floor) {
		return ErrOvertaken
	}
	return err
}

// WithholdBye makes the dialog end without a BYE if maybeTaken then reports that another endpoint may have it.
func (d *Dialog) WithholdBye(maybeTaken func() bool) { d.uac.withholdBye.Store(&maybeTaken) }

// Disconnect closes the dialog's WebSocket, if it has one, which makes the browser reconnect.
func (d *Dialog) Disconnect() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if isWebSocket(d.flow.network()) {
		d.flow.Close()
	}
}

// Abandon ends the dialog here without notifying the peer, because it continues at another endpoint. It returns false if it had already
// ended.
func (d *Dialog) Abandon() bool {
	return d.finish(End{By: ByLocal, Cause: CauseElsewhere}, false)
}
