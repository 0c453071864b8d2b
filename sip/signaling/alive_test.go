package signaling

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

func TestAlive(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, h)
	p := newPeer(t, address0(e, "udp"))
	p.call()
	d := wait(t, h.dialogs, "the dialog")
	ask := func(ctx context.Context) <-chan error {
		result := make(chan error, 1)
		go func() { result <- d.Alive(ctx) }()
		return result
	}
	for status, alive := range map[int]bool{200: true, 405: true, 486: true, 500: true, 481: false, 408: false} {
		result := ask(t.Context())
		query := p.expectRequest("OPTIONS")
		if tagOf(query.get("to")) != p.tag || query.get("call-id") != p.callID {
			t.Errorf("OPTIONS is outside the dialog: %v", query.fields)
		}
		p.respond(query, status, "")
		var refused *StatusError
		if err := wait(t, result, "the answer"); alive != (err == nil) || !alive && (!errors.As(err, &refused) || refused.Status != status) {
			t.Errorf("after %d: %v", status, err)
		}
	}
	ctx, giveUp := context.WithCancel(t.Context())
	unanswered := ask(ctx)
	p.expectRequest("OPTIONS")
	giveUp()
	if err := wait(t, unanswered, "the end of waiting"); !errors.Is(err, context.Canceled) {
		t.Errorf("without an answer: %v", err)
	}
	p.bye() // the dialog has stayed
	wait(t, h.ended, "the end")
	var ended *EndedError
	if err := d.Alive(t.Context()); !errors.As(err, &ended) {
		t.Errorf("after the end: %v", err)
	}
}

func TestOnlyAnotherEndpointOvertakesADialog(t *testing.T) {
	h := newAnswering()
	p := newPeer(t, address0(serve(t, Config{}, h), "udp"))
	p.call()
	d := wait(t, h.dialogs, "the dialog")
	seen := map[string]bool{} // requests may be retransmitted
	ask := func() (*message, <-chan bool) {
		result := make(chan bool, 1)
		go func() { result <- errors.Is(d.CheckRank(t.Context(), 0), ErrOvertaken) }()
		for {
			if m := p.expectRequest("OPTIONS"); !seen[m.get("cseq")] {
				seen[m.get("cseq")] = true
				return m, result
			}
		}
	}
	first, byOurs := ask()
	second, byAnother := ask()
	p.respond(first, 500, "")
	p.respond(second, 500, "")
	if wait(t, byOurs, "the first answer") || !wait(t, byAnother, "the second answer") {
		t.Error("a 500 must count only for the latest request")
	}
	d.WithholdBye(func() bool { return true })
	before := d.State().LocalCSeq
	if err := d.Hangup(t.Context(), Reason{}); err != nil || d.State().LocalCSeq != before {
		t.Errorf("a dialog in doubt has sent a BYE: %v", err)
	}
}

func TestAPeerThatIgnoresTheCSeqIsFound(t *testing.T) {
	for _, c := range []struct {
		floor, rank uint32
		status      int
		want        error
	}{{100, 101, 200, ErrUnordered}, {100, 101, 500, nil}, {0, 2, 200, ErrUnordered}} {
		h := newAnswering()
		p := newPeer(t, address0(serve(t, Config{}, h), "udp"))
		p.call()
		d, result := wait(t, h.dialogs, "the dialog"), make(chan error, 1)
		go func() { result <- errors.Join(d.CheckRank(t.Context(), c.floor), d.CheckOrder(t.Context())) }()
		m := p.expectRequest("OPTIONS")
		for ; m.get("cseq") == fmt.Sprint(c.rank, " OPTIONS"); m = p.expectRequest("OPTIONS") {
			p.respond(m, 200, "")
		}
		p.respond(m, c.status, "")
		err := wait(t, result, "the result")
		if !errors.Is(err, c.want) || m.get("cseq") != fmt.Sprint(c.rank-1, " OPTIONS") || d.State().LocalCSeq != c.rank {
			t.Errorf("%d to %s gives %v, and the next CSeq follows %d", c.status, m.get("cseq"), err, d.State().LocalCSeq)
		}
	}
}
