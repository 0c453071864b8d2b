package signaling

import (
	"errors"
	"net/netip"
	"testing"
)

// callItself returns both ends of an internal call.
func callItself(t *testing.T, e *Endpoint, called *answering, calling *recorder) (out, in *Dialog) {
	t.Helper()
	r := DialRequest{Target: "sip:room@internal.invalid", Flow: &Flow{Network: Internal}, Offer: []byte(testOffer)}
	out, answer, err := e.Dial(t.Context(), r, calling)
	if err != nil || string(answer) != testAnswer {
		t.Fatalf("Dial: %v, answer %q", err, answer)
	}
	return out, wait(t, called.dialogs, "the dialog")
}

// talk sends requests both ways, and hangs up at the called end.
func talk(t *testing.T, out, in *Dialog, calling *recorder) {
	t.Helper()
	for _, d := range []*Dialog{out, in} {
		if answer, err := d.Reinvite(t.Context(), []byte(testOffer)); err != nil || string(answer) != testAnswer || !d.Flow().Internal() {
			t.Errorf("Reinvite: %v, answer %q, by %v", err, answer, d.Flow())
		}
	}
	if err := in.Hangup(t.Context(), Reason{}); err != nil {
		t.Error(err)
	}
	if end := wait(t, calling.ended, "the end"); end.By != ByPeer {
		t.Errorf("ended: %v", end)
	}
}

// An internal call uses no socket, and is exempt from rate limits and from a drain.
func TestInternalCall(t *testing.T) {
	called, calling := newAnswering(), newRecorder()
	e := serve(t, Config{
		Limits: Limits{SourceRate: 0.001, SourceBurst: 1},
		Mirror: func(network string, _, _ netip.AddrPort, raw []byte) { t.Errorf("seen on %s: %s", network, raw) },
	}, called)
	e.Drain(true)
	out, in := callItself(t, e, called, calling)
	talk(t, out, in, calling)
}

func TestInternalCallContinuesAtAnotherEndpoint(t *testing.T) {
	called, calling := newAnswering(), newRecorder()
	first, second := serve(t, Config{}, called), serve(t, Config{}, newAnswering())
	restore := func(d *Dialog, h DialogHandler) *Dialog {
		d.Abandon()
		restored, err := second.Restore(t.Context(), d.State(), h)
		if err != nil {
			t.Fatal(err)
		}
		return restored
	}
	out, in := callItself(t, first, called, newRecorder())
	talk(t, restore(out, calling), restore(in, newRecorder()), calling)
}

func TestInternalDialogTakesNoRequestFromTheNetwork(t *testing.T) {
	called, calling := newAnswering(), newRecorder()
	e, other := serve(t, Config{}, called), serve(t, Config{}, newAnswering())
	out, in := callItself(t, e, called, calling)
	st := out.State()
	st.Network, st.Registered, st.RemoteTarget = "UDP", false, "sip:"+address0(e, "udp").String()
	outside, err := other.Restore(t.Context(), st, newRecorder())
	if err != nil {
		t.Fatal(err)
	}
	if refused, is := errors.AsType[*StatusError](outside.Alive(t.Context())); !is || refused.Status != 481 {
		t.Errorf("a request by UDP got %v, want 481", refused)
	}
	talk(t, out, in, calling)
}

// Neither a caller nor a node of an older release can route a request by the Contact of an internal dialog.
func TestNoURISelectsTheInternalFlow(t *testing.T) {
	called := newAnswering()
	e := serve(t, Config{}, called)
	out, in := callItself(t, e, called, newRecorder())
	for _, d := range []*Dialog{out, in} {
		if _, _, err := e.Dial(t.Context(), DialRequest{Target: d.State().RemoteTarget, Offer: []byte(testOffer)}, newRecorder()); err == nil {
			t.Errorf("%s can be called", d.State().RemoteTarget)
		}
	}
}
