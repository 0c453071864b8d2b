package callflow

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// earlyNumber is a number whose callers pay only once they enter the room.
const earlyNumber = "5550199"

// listen calls the early number and applies the early SDP. The channel delivers the call's outcome.
func (h *handset) listen(ctx context.Context) <-chan error {
	h.Helper()
	h.must(h.store.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: earlyNumber,
		Application: store.ApplicationConference, CodeSpace: "x", Language: "en", EarlyMedia: true}))
	return h.earlyCall(ctx, earlyNumber)
}

// earlyCall calls a number at node a, and returns on early media. The channel delivers the answer or the refusal.
func (h *handset) earlyCall(ctx context.Context, number string) <-chan error {
	h.Helper()
	early, result := h.begin(ctx, number)
	select {
	case err := <-early:
		h.must(err)
	case err := <-result:
		if len(early) == 0 {
			h.Fatal("answered or refused without early media: ", err)
		}
		result <- err
	}
	return result
}

// begin calls a number at node a. early delivers the result of the early negotiation, and result the call's outcome.
func (h *handset) begin(ctx context.Context, number string) (early, result chan error) {
	h.Helper()
	offer, err := h.LocalOffer()
	h.must(err)
	early, result = make(chan error, 1), make(chan error, 1)
	go func() {
		var err error
		h.dialog, _, err = h.sip.Dial(ctx, signaling.DialRequest{Target: "sip:" + number + "@" + h.nodes[cmp.Or(h.ingress, "a")].sip.Addrs()[0].Addr.String(),
			From: signaling.Party{User: "caller1"}, Offer: offer, Progress: func(status int, answer []byte) {
				if status == 183 {
					select {
					case early <- h.RemoteAnswer(answer):
					default: // a repetition that nobody waits for
					}
				}
			}}, h)
		result <- err
	}()
	return early, result
}

// keysUntil repeats digits until the call has an outcome.
func (h *handset) keysUntil(ctx context.Context, keys string, result <-chan error) error {
	for {
		h.press(keys)
		select {
		case err := <-result:
			return err
		case <-time.After(6 * time.Second): // a tone may have had gaps
			h.must(ctx.Err())
		}
	}
}

func (p *pair) oneCall() store.Call {
	p.Helper()
	var calls []store.Call
	p.eventually("the call's trace is whole", func() bool {
		var err error
		calls, _, err = p.store.SearchCalls(p.Context(), store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		return len(calls) == 1 && !calls[0].EndedAt.IsZero()
	})
	return calls[0]
}

func TestCallerIsAnsweredInTheRoom(t *testing.T) {
	t.Parallel()
	p := newPair(t, 1_000_000)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.handset(1, 0)
	result := h.listen(ctx)
	h.hearsWords(0)
	if len(result) > 0 {
		t.Fatal("the call was answered before there was a code")
	}
	if k, kept := p.kept(); kept && k.Ringing == nil {
		t.Error("another node would continue a call that is not answered")
	}
	p.must(h.keysUntil(ctx, testCode+"#", result))
	p.entered("a", 1)
	p.must(h.dialog.Hangup(ctx, signaling.Reason{}))
	p.eventually("the stay is settled", func() bool { return len(p.xdrs()) == 1 })
	if call := p.oneCall(); call.SIPStatus != 200 || call.AnsweredAt.Sub(call.StartedAt) < time.Second {
		t.Errorf("answered %v after the INVITE, with %d", call.AnsweredAt.Sub(call.StartedAt), call.SIPStatus)
	}
	p.nothingLeft()
}

func TestWrongCodesAreNeverAnswered(t *testing.T) {
	t.Parallel()
	p := newPair(t, 1_000_000)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.handset(1, 0)
	err := h.keysUntil(ctx, "11#", h.listen(ctx))
	var refused *signaling.StatusError
	if !errors.As(err, &refused) || refused.Status != 403 {
		t.Errorf("the call ended with %v", err)
	}
	if call := p.oneCall(); call.SIPStatus != 403 || !call.AnsweredAt.IsZero() || call.Cause != store.CauseBadCode {
		t.Errorf("the trace has %+v", call)
	}
	if len(p.xdrs()) > 0 {
		t.Error("a call that was not answered is charged")
	}
	p.nothingLeft()
}
