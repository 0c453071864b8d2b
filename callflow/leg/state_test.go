package leg

import (
	"bytes"
	"context"
	"encoding/json"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// carrier answers every call, with G.711.
type carrier struct{ signaling.DialogHandler }

const carrierSDP = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n"

func (c carrier) ServeInvite(ctx context.Context, in *signaling.Invite) {
	_, _, _ = in.Accept(ctx, []byte(carrierSDP), c)
}
func (carrier) Offer([]byte) ([]byte, error) { return []byte(carrierSDP), nil }
func (carrier) Ended(signaling.End)          {}

func endpoint(t *testing.T, observe func(bool, netip.AddrPort, []byte)) *signaling.Endpoint {
	return serve(t, signaling.Config{Observe: observe}, carrier{})
}

func serve(t *testing.T, c signaling.Config, h signaling.Handler) *signaling.Endpoint {
	c.Listen = []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}}
	e, err := signaling.Listen(c, h)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	t.Cleanup(func() { stop(); <-done })
	return e
}

// After a failover the leg still has its credentials, which its state does not show, and its re-INVITE fits into a datagram.
func TestResumedLegOfACarrier(t *testing.T) {
	var size atomic.Int64
	far := endpoint(t, func(sent bool, _ netip.AddrPort, raw []byte) {
		if !sent && bytes.HasPrefix(raw, []byte("INVITE")) {
			size.Store(int64(len(raw)))
		}
	})
	node := func(l *Leg) {
		e := endpoint(t, nil)
		l.Dialer, l.config.Restore = e.Dial, e.Restore
		l.config.ClusterKeys = func() [][]byte { return [][]byte{[]byte("secret")} }
	}
	first, _ := open(t, Peer{})
	next := New(first.config, &app{})
	t.Cleanup(next.Close)
	node(first)
	node(next)
	login, at := signaling.Credentials{Username: "c1234", Password: "pass:word"}, far.Addrs()[0].Addr
	if err := first.Dial(t.Context(), signaling.DialRequest{Target: "sip:1@" + at.String(), Credentials: &login}, []string{"PCMU"}); err != nil {
		t.Fatal(err)
	}
	var st State
	text, err := json.Marshal(first.State())
	if err != nil || json.Unmarshal(text, &st) != nil || bytes.Contains(append(text, st.Login...), []byte(login.Password)) {
		t.Fatalf("the state is %s: %v", text, err)
	}
	if first.Mark() != st.Mark() {
		t.Error("the state changes without a reason")
	}
	first.Dialog().Abandon()
	if err := next.Takeover().Resume(t.Context(), st, at.Addr()); err != nil {
		t.Fatal(err)
	}
	if got := next.Dialog().State().Credentials; got == nil || *got != login {
		t.Errorf("the next node has the credentials %v", got)
	}
	if size.Load() > 1110 {
		t.Errorf("the re-INVITE has %d bytes, which leaves no room for a proxy", size.Load())
	}
}
