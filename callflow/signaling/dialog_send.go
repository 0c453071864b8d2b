package signaling

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// maxGlare is how often a request that met the peer's own is tried again.
const maxGlare = 8

// exchange sends a request that is no INVITE and waits for its final response.
// Once it answers a challenge.
func (d *Dialog) exchange(ctx context.Context, method string, headers []Header, sdp []byte) (*message, error) {
	return d.exchangeBody(ctx, method, headers, sdp, Header{})
}

func (d *Dialog) exchangeBody(ctx context.Context, method string, headers []Header, sdp []byte, body Header) (*message, error) {
	for challenged := false; ; challenged = true {
		o, err := d.outgoing(ctx, method, 0)
		if err != nil {
			return nil, err
		}
		o.headers, o.sdp, o.body = append(o.headers, headers...), sdp, body
		req, f, err := o.prepare(ctx, d.endpoint)
		if err != nil {
			return nil, err
		}
		res, err := d.endpoint.exchange(ctx, req, f)
		d.noteAnswer(f, err)
		if err != nil || challenged || !d.authorize(req, res) {
			return res, err
		}
	}
}

// SendKey presses a key of the telephone that this side is, by INFO.
func (d *Dialog) SendKey(ctx context.Context, key byte) error {
	return d.Inform(ctx, "application/dtmf-relay", []byte("Signal="+string(key)+"\r\nDuration=160\r\n"))
}

// Inform sends an INFO.
func (d *Dialog) Inform(ctx context.Context, contentType string, body []byte) error {
	res, err := d.exchangeBody(ctx, "INFO", nil, nil, Header{contentType, string(body)})
	if err == nil && res.status >= 300 {
		err = statusError(res)
	}
	return err
}

// authorize prepares the answer to a challenge; false if there is none.
func (d *Dialog) authorize(req *sip.Request, res *message) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.credentials == nil || res.status != 401 && res.status != 407 {
		return false
	}
	h, err := answerChallenge(res, *d.credentials, string(req.Method), req.Recipient.String())
	if err != nil {
		return false
	}
	if d.auth == nil {
		d.auth = map[string]Header{}
	}
	d.auth[h.Name] = h
	return true
}

// Reinvite offers a new session description and returns the peer's answer: Negotiate,
// for who has nothing else that changes what is offered.
func (d *Dialog) Reinvite(ctx context.Context, offer []byte) (answer []byte, err error) {
	err = d.Negotiate(ctx, func() ([]byte, error) { return offer, nil }, func(a []byte) error {
		answer = a
		return nil
	})
	return answer, err
}

// glareDelay: who owns the Call-ID waits longer (RFC 3261 section 14.1).
func (d *Dialog) glareDelay() time.Duration {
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
	return &EndedError{d.end}
}

// reinviteOnce has an offer made, sends it, and has the answer read, while no other
// offer is under way. unheard is told when there is no response at all.
func (d *Dialog) reinviteOnce(ctx context.Context, offer func() ([]byte, error), answered func([]byte) error, unheard func(error)) error {
	if err := d.offers.acquire(ctx, d.over); err != nil {
		if errors.Is(err, errDialogOver) {
			err = d.endedError()
		}
		return err
	}
	defer d.offers.release()
	sdp, err := offer()
	if err != nil {
		return err
	}
	for challenged := false; ; challenged = true {
		res, req, err := d.sendReinvite(ctx, sdp)
		if errors.Is(err, ErrTimeout) || errors.Is(err, ErrTransport) {
			unheard(err)
		}
		if err != nil {
			return err
		}
		switch {
		case res.status < 300:
			answer, err := d.reinvited(res, req, sdp)
			if err != nil {
				return err
			}
			return answered(answer)
		case !challenged && d.authorize(req, res):
			continue
		case res.status == 481 || res.status == 408:
			d.finish(End{By: ByPeer, Cause: CauseGone, Status: res.status}, true)
		case res.status == 487 && ctx.Err() != nil:
			return context.Cause(ctx)
		}
		return statusError(res)
	}
}

func (d *Dialog) sendReinvite(ctx context.Context, offer []byte) (*message, *sip.Request, error) {
	o, err := d.outgoing(ctx, "INVITE", 0)
	if err != nil {
		return nil, nil, err
	}
	d.mu.Lock()
	timer := askSessionTimer(d.endpoint.config, d.timer, d.endpoint.config.MinSE)
	d.mu.Unlock()
	o.headers = append(append(o.headers, allowHeader, supportedHeader), timer...)
	o.sdp = offer
	req, f, err := o.prepare(ctx, d.endpoint)
	if err != nil {
		return nil, nil, err
	}
	res, err := d.endpoint.invite(ctx, req, f, inviteHooks{again: func(m *message) { d.acknowledgeAgain(m) }, over: d.over})
	d.noteAnswer(f, err)
	if errors.Is(err, errDialogOver) {
		err = d.endedError()
	}
	return res, req, err
}

// lost ends the dialog after a request that reached nobody.
func (d *Dialog) lost(err error) {
	end := End{By: ByLocal, Cause: CauseGone, Status: 408}
	if errors.Is(err, ErrTransport) {
		end = End{By: ByLocal, Cause: CauseTransport}
	}
	d.finish(end, true)
}

// reinvited takes the 2xx to our re-INVITE.
func (d *Dialog) reinvited(res *message, req *sip.Request, offer []byte) ([]byte, error) {
	d.refreshed(res)
	answer, _ := sessionDescription(res)
	if err := d.acknowledge(req.CSeq().SeqNo, nil); err != nil {
		return nil, err
	}
	d.mu.Lock()
	d.localSDP = offer
	d.mu.Unlock()
	if len(answer) == 0 {
		return nil, errors.New("the 2xx to our offer has no answer")
	}
	return answer, nil
}

// refreshed takes target and session interval from a 2xx.
func (d *Dialog) refreshed(res *message) {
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
	d.wake() // the times have changed
}

// acknowledge sends the ACK of a 2xx and keeps it for further copies of the 2xx.
func (d *Dialog) acknowledge(cseq uint32, sdp []byte) error {
	ctx, cancel := context.WithTimeout(context.Background(), d.endpoint.config.Limits.MessageTimeout)
	defer cancel()
	o, err := d.outgoing(ctx, "ACK", cseq)
	if err != nil {
		return err
	}
	o.sdp = sdp
	req, f, err := o.prepare(ctx, d.endpoint)
	if err != nil {
		return err
	}
	ack := sentACK{cseq: cseq, bytes: encode(req), flow: f}
	d.mu.Lock()
	d.lastACK = ack
	d.mu.Unlock()
	return f.send(ack.bytes)
}

// acknowledgeAgain answers a copy of a 2xx: our ACK was lost.
func (d *Dialog) acknowledgeAgain(res *message) {
	d.mu.Lock()
	ack := d.lastACK
	d.mu.Unlock()
	number, _, _ := strings.Cut(res.get("cseq"), " ")
	if ack.bytes != nil && number == fmt.Sprint(ack.cseq) {
		_ = ack.flow.send(ack.bytes)
	}
}
