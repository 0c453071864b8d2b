package signaling

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/stack"
)

// ErrCancelled means that the caller sent CANCEL before the final response.
var ErrCancelled = errors.New("the caller has cancelled the INVITE")

// Invite is a validated inbound call that is not yet answered. Its methods may be called from any goroutine.
type Invite struct {
	Origin
	// Drained is set if the endpoint drains, so the handler must refuse the call unless it proves urgent. See Config.SparesUrgent.
	Drained bool

	endpoint *Endpoint
	localTag string
	ctx      context.Context
	cancel   context.CancelCauseFunc

	mu         sync.Mutex
	responseTx *serverTx // tx, or that of a later copy of the INVITE
	closed     error     // set once no final response can be sent, with the reason
	early      *Dialog   // that Progress has begun
	focus      bool      // see LeadsToConference

	expiry   clockwork.Timer // of its Expires; nil if it has none
	asserted []Header        // see Assert
	notes    Notes

	beforeAnswer func(*Dialog, PendingInvite) // may be nil
}

func newInvite(e *Endpoint, t *serverTx) *Invite {
	in := &Invite{Origin: Origin{t}, endpoint: e, responseTx: t, localTag: rand.Text()}
	in.ctx, in.cancel = context.WithCancelCause(e.tasks.calls)
	e.pending.Add(1)
	t.state.mu.Lock()
	t.state.invite, t.state.tag = in, in.localTag
	t.state.mu.Unlock()
	if valid := seconds(t.get("expires")); valid > 0 { // RFC 3261 section 13.3.1
		in.mu.Lock()
		defer in.mu.Unlock()
		in.expiry = e.config.Clock.AfterFunc(valid, func() { in.cancelled("") })
	}
	return in
}

// serve runs the handler.
func (in *Invite) serve() {
	stack.Reserve()
	defer in.close()
	defer in.endpoint.tasks.recovered("handler")
	switch bad := checkSessionInterval(in.tx.message, in.endpoint.config.MinSE); {
	case bad != nil:
		_ = in.refuse(bad.status, bad.reason, bad.extra...)
	case len(in.tx.list("replaces")) > 0:
		in.serveReplaces()
	default:
		in.endpoint.handler.ServeInvite(in.ctx, in)
	}
}

// close sends a final response if the handler has not.
func (in *Invite) close() {
	in.cancel(nil)
	if in.begun() != nil {
		return // the dialog handles it
	}
	status := 500
	if in.endpoint.tasks.calls.Err() != nil {
		status = 503
	}
	if in.refuse(status, "") == nil && status == 500 {
		in.endpoint.logger.Error("a call's handler ended without a final response", "call_id", in.tx.callID)
	}
}

// cancelled ends the INVITE after a CANCEL, or when it expires.
func (in *Invite) cancelled(reason string) {
	if in.refuse(487, "") != nil {
		return
	}
	in.endpoint.logger.Debug("INVITE cancelled", "call_id", in.tx.callID, "reason", reason)
	in.cancel(ErrCancelled)
	if d := in.begun(); d != nil {
		d.finish(End{By: ByPeer, Cause: CauseCancelled, Reason: reason}, false)
	}
}

// begun returns the early dialog, or nil.
func (in *Invite) begun() *Dialog {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.early
}

// settle claims the right to send the final response, once, and returns the transaction for it.
func (in *Invite) settle(as error) (*serverTx, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed != nil {
		return nil, in.closed
	}
	in.closed = as
	if in.expiry != nil {
		in.expiry.Stop()
	}
	if in.early == nil {
		in.endpoint.pending.Add(-1)
	}
	return in.responseTx, nil
}

func (in *Invite) refuse(status int, reason string, extra ...Header) error {
	as := errRefused
	if status == 487 {
		as = ErrCancelled
	}
	way, err := in.settle(as)
	if err != nil {
		return err
	}
	if status != 487 {
		extra = slices.Concat(in.currentNotes().Refusal, extra)
	}
	return way.respond(in.endpoint.response(way.message, status, reason, in.localTag, extra...))
}

// CallID returns the caller's Call-ID.
func (in *Invite) CallID() string { return in.tx.callID }

// From returns the caller's unverified From address.
func (in *Invite) From() Party { return in.tx.from.party() }

// To returns the party in the To header.
func (in *Invite) To() Party { return in.tx.to.party() }

// RequestURI returns the dialled destination. Display is empty.
func (in *Invite) RequestURI() Party {
	return Party{User: uriUser(&in.tx.target), Host: in.tx.target.Host}
}

// Local returns the address at which the INVITE arrived.
func (in *Invite) Local() netip.AddrPort { return in.tx.flow.local() }

// Offer returns the caller's session description, or nil if the caller wants our offer.
func (in *Invite) Offer() []byte { return in.tx.sdp }

// MaxForwards returns the hops left for a call made on behalf of this one; 70 if the caller gave none.
func (in *Invite) MaxForwards() int {
	if n, err := strconv.Atoi(in.tx.get("max-forwards")); err == nil {
		return n
	}
	return 70
}

// Header returns all values of a header field, one per line, for any case or form of its name. That includes Authorization and
// Proxy-Authorization.
func (in *Invite) Header(name string) []string { return in.tx.all(fieldKey(name)) }

// Headers returns all header fields. Names that begin with X- or P- are verbatim; the others are in long form and lower case.
func (in *Invite) Headers() (all []Header) {
	for _, f := range in.tx.fields {
		all = append(all, Header{cmp.Or(in.tx.spelled[f.key], f.key), f.value})
	}
	return all
}

// Ringing sends 180, unless the caller requires reliable provisional responses.
func (in *Invite) Ringing(extra ...Header) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.closed != nil || in.tx.hasToken("require", "100rel") {
		return in.closed
	}
	contact := Header{"Contact", in.contact(in.responseTx.flow)}
	return in.responseTx.respond(in.endpoint.response(in.responseTx.message, 180, "", in.localTag,
		append([]Header{contact, allowHeader}, extra...)...))
}

// Rejection is a final response other than 2xx.
type Rejection struct {
	Status     int    // 300 to 699
	Reason     string // empty: the usual phrase
	RetryAfter time.Duration
	Headers    []Header // such as WWW-Authenticate, or Contact of a 302
	Warning    string   // text for people, sent as warning 399
}

// Reject refuses the call.
func (in *Invite) Reject(r Rejection) error {
	if r.Status < 300 || r.Status > 699 {
		return errors.New("reject INVITE: status " + strconv.Itoa(r.Status) + " is not a rejection; use 300 to 699")
	}
	return in.refuse(r.Status, r.Reason, r.headers()...)
}

func (r Rejection) headers() []Header {
	extra := r.Headers
	if r.RetryAfter > 0 {
		extra = append(extra, retryAfter(r.RetryAfter))
	}
	if r.Warning != "" {
		extra = append(extra, Warning(WarnOther, r.Warning))
	}
	return extra
}

// contact returns our Contact: the dialled user, at the address where the call arrived.
func (in *Invite) contact(f flow) string {
	user := in.tx.target.User
	if strings.ContainsAny(user, "<>\" ") {
		user = ""
	}
	if in.focus {
		return in.endpoint.transport.focusContact(user, in.localTag, f)
	}
	return in.endpoint.transport.contact(user, f)
}

// LeadsToConference adds isfocus to our Contact (RFC 4579 section 3), so that the phone knows that it can subscribe to the conference.
// Call it before the first response.
func (in *Invite) LeadsToConference() { in.focus = true }

// BeforeAnswer sets a function that runs just before the 200 is sent, when a CANCEL can no longer prevent that. It may block briefly.
// It runs within Accept or, after Progress, on the dialog's goroutine. Call BeforeAnswer before either.
func (in *Invite) BeforeAnswer(f func(*Dialog, PendingInvite)) { in.beforeAnswer = f }

func (in *Invite) announceAnswer(d *Dialog, way *serverTx) {
	if in.beforeAnswer != nil {
		defer in.endpoint.tasks.recovered("handler")
		in.beforeAnswer(d, in.pendingOn(way))
	}
}

// Accept answers with 200 and waits for the ACK. The 200 is sent again until then
// (RFC 3261 section 13.3.1.4); without an ACK in 64*T1 the dialog is ended with BYE.
//
// sdp is the answer to Offer, or our own offer when there was none; then ackSDP is the caller's answer. h receives the dialog's events
// from the ACK on, possibly before Accept returns. h.Ended is not called if Accept returns an error: ErrCancelled, an *EndedError (hung up
// before the ACK, or no ACK), or that of ctx; then a BYE follows as soon as it may.
func (in *Invite) Accept(ctx context.Context, sdp []byte, h DialogHandler) (d *Dialog, ackSDP []byte, err error) {
	if d, err = in.answer(sdp, h); err != nil {
		return nil, nil, err
	}
	select {
	case <-d.settled:
	case <-ctx.Done():
		if d.abandon() {
			return nil, nil, context.Cause(ctx)
		}
	}
	return d.afterACK()
}

// answer makes the dialog and sends the 200.
func (in *Invite) answer(sdp []byte, h DialogHandler) (*Dialog, error) {
	e := in.endpoint
	way, err := in.settle(errAnswered)
	if err != nil {
		return nil, err
	}
	r := way.request
	d := newDialog(e, h, r.flow)
	d.initAsServer(r, in.localTag, in.contact(r.flow))
	d.localSDP = sdp
	res := in.success(d, r, sdp)
	in.announceAnswer(d, way)
	e.dialogs.add(d)
	if !d.worker.serve() {
		e.dialogs.remove(d)
		way.reject(503, in.localTag)
		return nil, errStopped
	}
	if err := way.respond(res); err != nil {
		d.finish(End{By: ByLocal, Cause: CauseTransport}, false)
		return nil, err
	}
	return d, nil
}

// success builds the 200, which is then retransmitted until its ACK.
func (in *Invite) success(d *Dialog, r *request, sdp []byte) *sip.Response {
	e := in.endpoint
	timer, headers := answerSessionTimer(r.message, e.config, e.config.Clock.Now())
	headers = append([]Header{{"Contact", d.state.LocalContact}, allowHeader, servesHeader}, headers...)
	d.mu.Lock()
	d.timer = timer
	if d.uac.asserted == nil {
		d.uac.asserted = in.asserted
	}
	headers = append(headers, d.uac.asserted...)
	d.mu.Unlock()
	anew := func(r *request) *sip.Response {
		res := e.response(r.message, 200, "", in.localTag, headers...)
		setSDP(res, sdp)
		return res
	}
	res := anew(r)
	d.uas.awaitACK(r, res, r.sdp == nil && sdp != nil, true)
	d.uas.unacked.anew = anew
	return res
}
