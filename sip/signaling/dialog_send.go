package signaling

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
)

// dialogClient is the UAC side of a dialog: it routes, authenticates and sends our requests. Dialog.mu guards the fields.
type dialogClient struct {
	dialog    *Dialog
	answers   netip.Addr     // the host that answered our last request
	unheard   int            // unanswered requests to other hosts, see maxUnheard
	lastACK   *sentACK       // nil until we have sent one
	auth      *digestClient  // nil without credentials
	minSE     time.Duration  // that the peer has asked for, or 0
	asserted  []Header       // name the party that the peer talks to
	referrals map[string]int // the last status of each REFER that has a subscription, by its event id
	pinned    *candidate     // the server of all requests until a 2xx names the remote target; nil afterwards
	responded func()         // called for each response to a request outside a call; may be nil
	withheld  bool           // see PeerWithholds

	owedACK     atomic.Uint32               // see OwedACK
	withholdBye atomic.Pointer[func() bool] // see Dialog.WithholdBye
	releaseACK  atomic.Pointer[func()]      // see delayACK
}

// sentACK is the ACK to repeat for a retransmitted 2xx.
type sentACK struct {
	cseq  uint32
	bytes []byte
	flow  flow
}

// maxGlare bounds the retries of a request after glare.
const maxGlare = 8

// exchange sends a non-INVITE request and waits for its final response. It answers challenges.
func (uac *dialogClient) exchange(ctx context.Context, method string, headers []Header) (*message, error) {
	return uac.exchangeBody(ctx, method, headers, Header{})
}

func (uac *dialogClient) exchangeBody(ctx context.Context, method string, headers []Header, body Header) (*message, error) {
	var answered challenged
	for {
		res, err := uac.exchangeOnce(ctx, method, 0, headers, body)
		if err != nil || !uac.authenticates(res, &answered) {
			return res, err
		}
	}
}

// exchangeOnce answers no challenge. cseq is 0 for the next one.
func (uac *dialogClient) exchangeOnce(ctx context.Context, method string, cseq uint32, headers []Header, body Header) (*message, error) {
	d := uac.dialog
	o, err := uac.outgoing(ctx, method, cseq)
	if err != nil {
		return nil, err
	}
	o.headers, o.body = append(o.headers, headers...), body
	req, f, err := o.prepare(ctx, d.endpoint.transport)
	if err != nil {
		return nil, err
	}
	res, err := d.endpoint.clients.exchange(ctx, req, f)
	uac.noteAnswer(f, err)
	if err == nil && uac.responded != nil {
		uac.responded()
	}
	return res, err
}

// Authenticator is a DialogHandler that may have credentials for a peer that has called us.
type Authenticator interface {
	// Credentials returns the credentials for the challenger, or nil. user is the user part of the URI that the peer has called.
	Credentials(challenger netip.AddrPort, user string) *Credentials
}

// authenticates is digestClient.retry. The dialog of an inbound call gets its credentials with the first challenge.
func (uac *dialogClient) authenticates(res *message, answered *challenged) bool {
	d := uac.dialog
	d.mu.Lock()
	auth, inbound, contact := uac.auth, !d.state.Initiator, d.state.LocalContact
	d.mu.Unlock()
	if h, has := d.handler.(Authenticator); has && auth == nil && inbound && (res.status == 401 || res.status == 407) {
		called, _ := parseAddress(contact) // it is our own
		auth = newDigestClient(h.Credentials(res.flow.remote(), uriUser(&called.uri)))
		d.mu.Lock()
		uac.auth = auth
		d.mu.Unlock()
	}
	return auth.retry(res, answered)
}

// SendKey sends a DTMF digit by INFO.
func (d *Dialog) SendKey(ctx context.Context, key byte) error {
	return d.Inform(ctx, "application/dtmf-relay", []byte("Signal="+string(key)+"\r\nDuration=160\r\n"))
}

// Inform sends an INFO.
func (d *Dialog) Inform(ctx context.Context, contentType string, body []byte) error {
	res, err := d.uac.exchangeBody(ctx, "INFO", nil, Header{contentType, string(body)})
	return failureOf(res, err)
}

// Reinvite offers a new session description and returns the peer's answer. It is Negotiate for callers whose offer nothing else changes.
func (d *Dialog) Reinvite(ctx context.Context, offer []byte) (answer []byte, err error) {
	err = d.Negotiate(ctx, func() ([]byte, error) { return offer, nil }, func(a []byte) error {
		answer = a
		return nil
	})
	return answer, err
}

// glareDelay returns the retry delay, which is longer for the owner of the Call-ID (RFC 3261 section 14.1).
func (uac *dialogClient) glareDelay() time.Duration {
	d := uac.dialog
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state.Initiator {
		return 2100*time.Millisecond + time.Duration(rand.IntN(191))*10*time.Millisecond
	}
	return time.Duration(1+rand.IntN(200)) * 10 * time.Millisecond
}

func (d *Dialog) endedError() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return &EndedError{d.end.Get()}
}

// reinviteOnce creates an offer, sends it and processes the answer, while no other offer is pending. unheard is called if there is no
// response at all. If it is nil, the dialog outlasts that, a 408 and a 481; the media timeout finds a peer that is gone.
func (uac *dialogClient) reinviteOnce(
	ctx context.Context, offer func() ([]byte, error), answered func([]byte) error, unheard func(error),
) error {
	d := uac.dialog
	if early := d.earlyState(); early != nil && early.promised.Load() { // the first INVITE must be complete (RFC 3261 section 14.1)
		if err := d.AwaitACK(ctx); err != nil {
			return err
		}
	}
	if err := d.offers.acquire(ctx, d.over); err != nil {
		if errors.Is(err, errDialogOver) {
			err = d.endedError()
		}
		return err
	}
	var withdrawn <-chan struct{}
	defer func() {
		if ours := d.offers.keep(withdrawn); ours {
			d.offers.release()
		}
	}()
	sdp, err := offer()
	if err != nil {
		return err
	}
	var realms challenged
	for {
		if unheard == nil {
			withdrawn = d.offers.yieldFrom(d.endpoint.config.Clock.Now().Add(2 * d.endpoint.config.T1))
		}
		res, req, err := uac.sendReinvite(ctx, sdp, withdrawn)
		if ours := d.offers.keep(withdrawn); !ours {
			if err == nil && res.status < 300 {
				uac.acceptedLate(req.CSeq().SeqNo)
			}
			return errWithdrawn
		}
		if unheard != nil && (errors.Is(err, ErrTimeout) || errors.Is(err, ErrTransport)) {
			unheard(err)
		}
		if err != nil {
			return err
		}
		switch {
		case uac.authenticates(res, &realms), uac.raiseInterval(res):
			continue
		case res.status < 300:
			answer, err := uac.reinvited(res, req, sdp)
			if err != nil {
				return err
			}
			return answered(answer)
		case (res.status == 481 || res.status == 408) && unheard != nil:
			d.peerGone(End{By: ByPeer, Cause: CauseGone, Status: res.status})
		case res.status == 487 && ctx.Err() != nil:
			return context.Cause(ctx)
		}
		return statusError(res)
	}
}

func (uac *dialogClient) sendReinvite(ctx context.Context, offer []byte, withdrawn <-chan struct{}) (*message, *sip.Request, error) {
	d := uac.dialog
	o, err := uac.outgoing(ctx, "INVITE", 0)
	if err != nil {
		return nil, nil, err
	}
	o.headers, o.sdp = append(o.headers, uac.sessionHeaders()...), offer
	req, f, err := o.prepare(ctx, d.endpoint.transport)
	if err != nil {
		return nil, nil, err
	}
	res, err := d.endpoint.clients.invite(ctx, req, f, inviteHooks{again: uac.acknowledgeAgain, over: d.over,
		withdrawn: withdrawn, orphaned: func(*message) { uac.acceptedLate(o.cseq) }})
	uac.noteAnswer(f, err)
	if errors.Is(err, errDialogOver) {
		err = d.endedError()
	}
	return res, req, err
}

// lost ends the dialog after a request that reached nobody.
func (uac *dialogClient) lost(err error) {
	end := End{By: ByLocal, Cause: CauseGone, Status: 408}
	if errors.Is(err, ErrTransport) {
		end = End{By: ByLocal, Cause: CauseTransport}
	}
	uac.dialog.peerGone(end)
}

// reinvited handles the 2xx to our re-INVITE.
func (uac *dialogClient) reinvited(res *message, req *sip.Request, offer []byte) ([]byte, error) {
	d := uac.dialog
	uac.refreshed(res)
	answer, _ := sessionDescription(res)
	if err := uac.acknowledge(req.CSeq().SeqNo, nil); err != nil {
		return nil, err
	}
	d.mu.Lock()
	d.localSDP = offer
	d.mu.Unlock()
	if len(answer) == 0 {
		return nil, ErrMissingAnswer
	}
	return answer, nil
}

// refreshed takes target and session interval from a 2xx.
func (uac *dialogClient) refreshed(res *message) {
	d := uac.dialog
	d.mu.Lock()
	if contacts := res.list("contact"); len(contacts) > 0 {
		if a, err := parseAddress(contacts[0]); err == nil {
			d.setTarget(&a)
		}
	}
	if res.has("allow") {
		d.state.PeerUpdates = res.hasToken("allow", "UPDATE")
	}
	d.timer = d.timer.renewed(res, d.endpoint.config.Clock.Now())
	d.mu.Unlock()
	d.worker.wake() // the deadlines have changed
}

// acknowledge sends the ACK of a 2xx, and keeps it for retransmissions of the 2xx.
func (uac *dialogClient) acknowledge(cseq uint32, sdp []byte) error {
	ack, err := uac.prepareACK(cseq, sdp)
	if err != nil {
		return err
	}
	return ack.flow.send(ack.bytes)
}

func (uac *dialogClient) prepareACK(cseq uint32, sdp []byte) (sentACK, error) {
	d := uac.dialog
	ctx, cancel := context.WithTimeout(context.Background(), d.endpoint.config.Limits.MessageTimeout)
	defer cancel()
	o, err := uac.outgoing(ctx, "ACK", cseq)
	if err != nil {
		return sentACK{}, err
	}
	o.sdp = sdp
	req, f, err := o.prepare(ctx, d.endpoint.transport)
	if err != nil {
		return sentACK{}, err
	}
	ack := sentACK{cseq: cseq, bytes: encode(req), flow: f}
	d.mu.Lock()
	uac.lastACK = &ack
	d.mu.Unlock()
	return ack, nil
}

// acknowledgeAgain answers a retransmitted 2xx, whose ACK was lost.
func (uac *dialogClient) acknowledgeAgain(res *message) {
	d := uac.dialog
	d.mu.Lock()
	ack := uac.lastACK
	d.mu.Unlock()
	number, _, _ := strings.Cut(res.get("cseq"), " ")
	if ack != nil && number == fmt.Sprint(ack.cseq) {
		_ = ack.flow.send(ack.bytes)
	}
}

func (uac *dialogClient) bye(ctx context.Context, headers []Header) error {
	if doubt := uac.withholdBye.Load(); doubt != nil && (*doubt)() {
		return nil
	}
	res, err := uac.exchange(ctx, "BYE", headers)
	if err != nil {
		return err
	}
	// 481 and 408 count as success: the peer has no dialog.
	if res.status >= 300 && res.status != 481 && res.status != 408 {
		return statusError(res)
	}
	return nil
}
