package callflow

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// A call's trace has its SIP messages to the callee and to the focus, including those after the end.
func TestMessagesOfACall(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	h := p.invited(ctx, "a")
	h.lift()
	p.confirms("a")
	p.comesIn(ctx)
	h.hangUp(ctx)
	want := []string{">carrier INVITE 0", "<carrier INVITE 200", ">carrier ACK 0", ">node INVITE 0", "<node INVITE 200", ">node ACK 0", "<carrier BYE 0", ">node BYE 0", "<node BYE 200"}
	var got []string
	defer func() {
		if t.Failed() {
			t.Logf("messages: %q", got)
		}
	}()
	p.eventually("all messages are in the trace", func() bool {
		calls, _, err := p.store.SearchCalls(ctx, store.Scope{}, store.CallFilter{}, store.Page{})
		p.must(err)
		_, steps, err := p.store.Call(ctx, store.Scope{}, calls[0].ID)
		p.must(err)
		_, messages, _ := ladder.Split(steps)
		got = nil
		for _, m := range messages {
			got = append(got, fmt.Sprint(map[bool]string{true: ">", false: "<"}[m.Sent], m.With.Kind, " ", m.Method, " ", m.Status))
		}
		return !slices.ContainsFunc(want, func(m string) bool { return !slices.Contains(got, m) })
	})
	if text := strings.Join(got, ","); strings.Index(text, want[0]) > strings.Index(text, want[3]) {
		t.Errorf("not in order: %s", text)
	}
	p.nothingLeft()
}
