package signaling

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// maxAttempts bounds the INVITEs of one leg: a challenge of the callee, one of a
// proxy, a session interval that is too short, and one more of each kind.
const maxAttempts = 6

// DialRequest describes an outbound call.
type DialRequest struct {
	// Target is a SIP URI. ;transport=tcp chooses TCP, sips: or ;transport=tls TLS. For a host name without a port and a transport,
	// the NAPTR and SRV records choose.
	Target string
	// Proxy, if set, is the URI of an outbound proxy, without lr. It decides the address and the transport (RFC 3261 section 8.1.2).
	Proxy string
	// Route, if set instead, has the values of a preloaded Route header, which begins with a loose router. Target may then be a tel URI.
	Route []string
	// TLSName, if set, is the name that the next hop's certificate must have, instead of its host.
	TLSName string
	// Node, if set, names the node of the cluster that is at Target. The call then uses mutual TLS (Config.Nodes).
	Node string
	// Flow, if set, leads to a registered phone, whose Contact is Target. Path lists the proxies in between.
	Flow *Flow
	Path []string
	From Party // an empty Host means our address
	To   Party // the zero value means Target
	// FromAddress, if set, is a name-addr that replaces From.
	FromAddress string
	// Headers are added to the INVITE. They cannot set header fields that the dialog depends on.
	Headers []Header
	// Carrier names the called carrier in traces. It is not sent.
	Carrier string
	// CallID, if set, is the leg's Call-ID, and must be unique. A header with a token for this call refers to it.
	CallID      string
	Offer       []byte // nil: the callee offers, and DialogHandler.Offer answers
	Credentials *Credentials
	MaxForwards int // 0: 70
	// Emergency is set for an emergency call or its callback, which may exceed Limits.MaxDialogs. It has the location to send, if any.
	Emergency *Location
	// Progress, if set, is called for provisional responses, including 100, and for an early answer.
	Progress func(status int, sdp []byte)
	// Early, if set, follows the media of the early dialogs. It needs an Offer.
	Early EarlyHandler
	// Pending, if set, gets each INVITE as it is sent, and again with each early dialog. It runs on the goroutine of Dial.
	Pending func(PendingInvite)
	// BeforeACK, if set, delays the ACK of a callee whose early dialog Pending has not had, or only just. It runs on a goroutine of its
	// own, and may block briefly. Dial does not wait for it.
	BeforeACK func()
	// Alerting, if set, is called when a callee rings, on the goroutine of Dial. Its argument is nil unless that callee can be made to answer.
	Alerting func(Talk)
	// Trying, if set, is called before each server of the target is tried.
	Trying func()
	// Opened, if set, gets the flow to each server that is tried, before MakeOffer.
	Opened func(Flow)
	// MakeOffer, if set, makes the Offer for each server that is tried. room is how many bytes of it fit into the INVITE.
	MakeOffer func(server netip.Addr, room int) ([]byte, error)
}

// Dial calls and returns when the callee has answered and been acknowledged. Each
// call has a Call-ID, tags and a Contact of its own. A final refusal is a
// *StatusError; ErrTimeout and ErrTransport stand for no response. A target
// with several servers is tried at each until one responds with other than 503.
//
// When ctx ends Dial cancels, and returns the error of ctx once the callee has
// confirmed, at most 64*T1 later, or at once if nothing has come from the callee or the cause is an ErrTimeout; an
// answer that was on its way is acknowledged and hung up. With an error, h.Ended is not
// called.
func (e *Endpoint) Dial(ctx context.Context, req DialRequest, h DialogHandler) (d *Dialog, answer []byte, err error) {
	target, candidates, err := req.lookUp(ctx)
	if err == nil {
		err = e.failover.try(ctx, candidates, func(ctx context.Context, to candidate, responded func()) (err error) {
			if req.Trying != nil {
				req.Trying()
			}
			leg := &leg{endpoint: e, request: req, target: target, hop: to.hop, peer: to.peer, responded: responded}
			d, answer, err = leg.call(ctx, h)
			return err
		})
	}
	if err != nil {
		return nil, nil, fmt.Errorf("dial %q: %w", WithoutPush(req.Target), err)
	}
	return d, answer, nil
}

// lookUp reads the target, and finds the servers that requests to it go to.
func (r DialRequest) lookUp(ctx context.Context) (target sip.Uri, _ []candidate, err error) {
	if err := parseURI(r.Target, &target); err != nil {
		return target, nil, err
	}
	if r.Flow != nil {
		return target, []candidate{{hopBy(r.Flow.Network, r.Flow.Remote), r.Flow.Remote}}, nil
	}
	way, err := r.firstHop(target)
	if err != nil {
		return target, nil, err
	}
	candidates, err := way.locate(ctx)
	if r.Node != "" {
		for i := range candidates {
			candidates[i].hop.network, candidates[i].hop.node = "TLS", r.Node
		}
	}
	return target, candidates, err
}

// firstHop returns the first route, the proxy, or else the target.
func (r DialRequest) firstHop(next sip.Uri) (hop, error) {
	if len(r.Route) > 0 {
		first, err := parseAddress(r.Route[0])
		if err != nil {
			return hop{}, fmt.Errorf("read the route: %w", err)
		}
		next = first.uri
	} else if r.Proxy != "" {
		next = sip.Uri{}
		if err := parseURI(r.Proxy, &next); err != nil {
			return hop{}, fmt.Errorf("read the outbound proxy: %w", err)
		}
	}
	h, err := hopOf(&next)
	h.tlsName = r.TLSName
	return h, err
}

// Lookup finds the addresses of the target, in the order of the DNS.
func (r DialRequest) Lookup(ctx context.Context) ([]netip.AddrPort, error) {
	_, candidates, err := r.lookUp(ctx)
	return peersOf(candidates), err
}

// leg is one call to one address.
type leg struct {
	endpoint *Endpoint
	request  DialRequest
	target   sip.Uri
	hop      hop
	peer     netip.AddrPort
	dialog   *Dialog
	realms   challenged
	sdp      []byte // of the callee who has answered

	reported  reportedDialog
	responded func() // see attempt
}

func (l *leg) call(ctx context.Context, h DialogHandler) (*Dialog, []byte, error) {
	e := l.endpoint
	if e.dialogs.size() >= e.config.Limits.MaxDialogs && l.request.Emergency == nil {
		return nil, nil, &StatusError{Status: 503, Reason: "too many dialogs on this node"}
	}
	f, err := l.open(ctx)
	if err != nil {
		return nil, nil, err
	}
	d := newDialog(e, h, f)
	l.dialog, d.worker.arrived = d, make(chan struct{}, 1)
	l.init(f)
	if opened := l.request.Opened; opened != nil {
		opened(nameOf(f))
	}
	if r := &l.request; r.MakeOffer != nil {
		if r.Offer, err = r.MakeOffer(l.peer.Addr(), d.uac.offerRoom(ctx, r.Headers)); err != nil {
			return nil, nil, err
		}
	}
	// Before the INVITE, so that a request that follows the 200 closely finds it.
	e.dialogs.add(d)
	res, cseq, err := l.invite(ctx)
	if err == nil && res.status >= 300 {
		err = statusError(res)
		if res.status == 487 && ctx.Err() != nil {
			err = context.Cause(ctx)
		}
	}
	if err != nil {
		l.discard()
		return nil, nil, err
	}
	return l.answered(ctx, res, cseq)
}

// open returns the flow for the first request.
func (l *leg) open(ctx context.Context) (flow, error) {
	if f := l.request.Flow; f != nil {
		return l.endpoint.transport.find(*f)
	}
	return l.endpoint.transport.flowTo(ctx, l.hop, l.peer, nil)
}

// init sets the dialog state that is known before the answer.
func (l *leg) init(f flow) {
	e, r := l.endpoint, l.request
	from := r.From
	if from.Host == "" {
		from.Host = e.transport.contactAddr(f).String()
	}
	to := "<" + clean(r.Target) + ">"
	if r.To != (Party{}) {
		to = partyAddr(r.To)
	}
	l.dialog.state = DialogState{
		CallID: cmp.Or(clean(r.CallID), rand.Text()), LocalTag: rand.Text(), Initiator: true, Registered: r.Flow != nil, RouteSet: r.Path,
		// RFC 3261 section 8.1.1.5: less than 2^31; leave room to count.
		LocalCSeq: uint32(mathrand.IntN(1 << 16)),
		LocalURI:  cmp.Or(clean(r.FromAddress), partyAddr(from)), RemoteURI: to,
		LocalContact: withSchemeOf(to, e.transport.contact(rand.Text()[:12], f), f),
	}
	if len(r.Route) > 0 {
		l.dialog.state.RouteSet, l.dialog.dialled = r.Route, new(l.target) // setTarget takes only SIP URIs
	} else if r.Proxy != "" {
		l.dialog.state.RouteSet = []string{"<" + clean(r.Proxy) + ";lr>"}
	}
	if r.Flow == nil {
		l.dialog.state.TLSName = l.hop.certificateName()
	}
	l.dialog.setTarget(&address{spec: r.Target, uri: l.target})
	l.dialog.uac.auth = newDigestClient(r.Credentials)
	l.dialog.uac.pinned = &candidate{l.hop, l.peer}
}

func partyAddr(p Party) string {
	uri := "sip:" + p.Host
	if p.User != "" {
		uri = "sip:" + escapeUser(p.User) + "@" + p.Host
	}
	return NameAddr(p.Display, uri)
}

// escapeUser escapes text for the user part of a URI (RFC 3261 section 25.1). Existing escapes stay.
func escapeUser(text string) string {
	var b strings.Builder
	for i, c := range []byte(text) {
		_, bad := url.PathUnescape(text[i:min(i+3, len(text))])
		if c != '%' && c != '`' && isToken(string(c)) || strings.IndexByte("()&=$,;?/#", c) >= 0 || c == '%' && bad == nil {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

// invite sends INVITEs until a final response calls for no retry.
func (l *leg) invite(ctx context.Context) (*message, uint32, error) {
	d := l.dialog
	for attempt := 1; ; attempt++ {
		o, err := d.uac.outgoing(ctx, "INVITE", 0)
		if err != nil {
			return nil, 0, err
		}
		o.hop, o.peer, o.maxForwards, o.sdp = l.hop, l.peer, l.request.MaxForwards, l.request.Offer
		o.headers = append(append(o.headers, allowHeader, l.supported()), l.request.Headers...)
		o.headers = append(o.headers, askSessionTimer(l.endpoint.config, sessionTimer{}, d.uac.minSE)...)
		if at := l.request.Emergency; at != nil {
			o.convey(*at)
		}
		req, f, err := o.prepare(ctx, l.endpoint.transport)
		if err != nil {
			return nil, 0, err
		}
		d.mu.Lock()
		d.flow = f
		d.mu.Unlock()
		early, report := newEarlyDialogs(l, o.cseq), l.reportPending(req, f)
		res, err := l.endpoint.clients.invite(ctx, req, f, inviteHooks{
			progress: func(res *message) { report(res); l.progress(early, res) },
			again:    l.again, late: func(res *message) { l.decline(res, o.cseq) },
			requests: d.worker.arrived, serve: early.serve,
		})
		l.sdp = early.close(res)
		if err == nil {
			l.responded()
		}
		if err != nil || attempt == maxAttempts || ctx.Err() != nil || !l.tryAgain(res) {
			return res, o.cseq, err
		}
	}
}

// supported leaves 100rel out of an INVITE without an offer, because a PRACK would have to carry our answer (RFC 3262 section 5).
func (l *leg) supported() Header {
	if l.request.Offer == nil {
		return supportedHeader
	}
	return supportedWithOffer
}

var supportedWithOffer = Header{"Supported", supported + ", 100rel, 199"}

// tryAgain reports whether a corrected INVITE can overcome the rejection.
func (l *leg) tryAgain(res *message) bool {
	return l.dialog.uac.raiseInterval(res) || l.dialog.uac.auth.retry(res, &l.realms)
}

func (l *leg) progress(early *earlyDialogs, m *message) {
	l.responded()
	defer l.endpoint.tasks.recovered("progress handler")
	if early.provisional(m) && l.request.Progress != nil {
		sdp, _ := sessionDescription(m)
		l.request.Progress(m.status, sdp)
	}
}

// discard ends a dialog that was never established.
func (l *leg) discard() {
	l.dialog.finish(End{By: ByLocal, Cause: CauseAbandoned}, false)
	l.dialog.worker.close()
}

// answered makes the dialog of a 2xx (RFC 3261 section 12.1.2) and acknowledges.
func (l *leg) answered(ctx context.Context, res *message, cseq uint32) (*Dialog, []byte, error) {
	d := l.dialog
	if err := d.initAsClient(res); err != nil {
		_ = d.uac.acknowledge(cseq, nil)
		d.finish(End{By: ByLocal, Cause: CauseAbandoned}, true)
		d.worker.close()
		return nil, nil, err
	}
	answer, reply, err := l.describe(l.sdp)
	if ackErr := l.acknowledge(res, cseq, reply); err == nil {
		err = ackErr
	}
	if why, _ := errors.AsType[Cancellation](context.Cause(ctx)); err == nil && ctx.Err() != nil && !why.KeepsAnswer {
		err = context.Cause(ctx) // the 200 won the race against the CANCEL
	}
	if err == nil && !d.establish(nil) {
		err = errDialogOver
	}
	if err == nil && !d.worker.serve() {
		err = errStopped
	}
	if err != nil {
		d.mu.Lock()
		d.established = false
		d.mu.Unlock()
		d.finish(End{By: ByLocal, Cause: CauseAbandoned}, true, reasonToCancel(ctx)...)
		d.worker.close()
		return nil, nil, err
	}
	return d, answer, nil
}

// describe completes offer and answer: reply goes into the ACK.
func (l *leg) describe(sdp []byte) (answer, reply []byte, err error) {
	d := l.dialog
	if len(sdp) == 0 {
		return nil, nil, errors.New("the 2xx has no session description")
	}
	if l.request.Offer != nil {
		d.mu.Lock()
		if d.localSDP == nil { // else an UPDATE has changed it
			d.localSDP = l.request.Offer
		}
		d.mu.Unlock()
		return sdp, nil, nil
	}
	err = errPanicked
	defer l.endpoint.tasks.recovered("dialog handler")
	if reply, err = d.handler.Offer(sdp); err != nil {
		return nil, nil, fmt.Errorf("answer the callee's offer: %w", err)
	}
	d.mu.Lock()
	d.localSDP = reply
	d.mu.Unlock()
	return nil, reply, nil
}

// initAsClient fills the state from a 2xx.
func (d *Dialog) initAsClient(res *message) error {
	to, err := parseAddress(res.get("to"))
	if err != nil {
		return fmt.Errorf("read To of the 2xx: %w", err)
	}
	routes, err := readRoutes(res)
	if err != nil {
		return fmt.Errorf("read Record-Route of the 2xx: %w", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	slices.Reverse(routes)
	d.state.RemoteTag, d.state.RouteSet, d.uac.pinned = to.param("tag"), routes, nil
	if contacts := res.list("contact"); len(contacts) > 0 {
		if a, err := parseAddress(contacts[0]); err == nil {
			d.setTarget(&a)
		}
	}
	d.state.PeerUpdates = res.hasToken("allow", "UPDATE")
	d.uac.withheld = res.withholdsIdentity()
	d.timer = takeSessionTimer(res, d.endpoint.config.Clock.Now())
	return nil
}

// again handles a further 2xx. A retransmission gets the ACK again; one with another tag comes from another branch of a fork, and is
// acknowledged and hung up (RFC 3261 section 13.2.2.4).
func (l *leg) again(res *message) {
	to, err := parseAddress(res.get("to"))
	if err != nil {
		return
	}
	d := l.dialog
	d.mu.Lock()
	first := d.state.RemoteTag
	var cseq uint32
	if ack := d.uac.lastACK; ack != nil {
		cseq = ack.cseq
	}
	d.mu.Unlock()
	if first == "" {
		return // the first one is still being handled; retransmissions follow
	}
	if to.param("tag") == first {
		d.uac.acknowledgeAgain(res)
		return
	}
	l.endpoint.tasks.spawn(func() {
		if sdp, _ := sessionDescription(res); len(sdp) > 0 && l.request.Early != nil {
			l.request.Early.Declined(sdp)
		}
		l.decline(res, cseq)
	})
}

// decline acknowledges an unwanted 2xx, and hangs up.
func (l *leg) decline(res *message, cseq uint32) {
	other := l.sibling(l.dialog.handler, res.flow)
	if other.initAsClient(res) == nil && other.uac.acknowledge(cseq, nil) == nil {
		_ = other.uac.bye(context.Background(), nil)
	}
}

// sibling returns another dialog of the same INVITE, which initAsClient completes.
func (l *leg) sibling(h DialogHandler, f flow) *Dialog {
	d, other := l.dialog, newDialog(l.endpoint, h, f)
	d.mu.Lock()
	defer d.mu.Unlock()
	other.state, other.dialled = d.state, d.dialled
	other.uac.auth = d.uac.auth
	return other
}
