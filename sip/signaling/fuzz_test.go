package signaling

import (
	"bytes"
	"net"
	"net/netip"
	"testing"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/torture"
)

// sink is a flow that discards all messages but the last.
type sink struct{ last []byte }

func (s *sink) network() string        { return "UDP" }
func (s *sink) local() netip.AddrPort  { return netip.MustParseAddrPort("192.0.2.1:5060") }
func (s *sink) remote() netip.AddrPort { return netip.MustParseAddrPort("192.0.2.2:5060") }
func (s *sink) alive() bool            { return true }
func (s *sink) LocalAddr() net.Addr    { return net.UDPAddrFromAddrPort(s.local()) }
func (s *sink) Ref(int) int            { return 1 }
func (s *sink) TryClose() (int, error) { return 1, nil }
func (s *sink) Close() error           { return nil }
func (s *sink) WriteMsg(m sip.Message) error {
	return s.send(encode(m))
}

func (s *sink) send(b []byte) error {
	s.last = b
	return nil
}

// FuzzReceive feeds datagrams to everything before a handler: the split, the checks and the refusals. Any reply must be a SIP response,
// and nothing may panic.
func FuzzReceive(f *testing.F) {
	for _, raw := range torture.All(f) {
		f.Add(raw)
	}
	e, err := Listen(Config{Listen: []ListenAddr{{"udp", "127.0.0.1:0"}}}, newAnswering())
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(e.transport.closeSockets)
	f.Fuzz(func(t *testing.T, raw []byte) {
		out := &sink{}
		m, bad := scan(bytes.Clone(raw))
		if m == nil {
			return
		}
		m.flow = out
		if !m.isRequest() {
			_, _ = sip.ClientTxKeyMake(m.sipResponse())
			return
		}
		var r *request
		if bad == nil {
			r, bad = check(m)
		}
		if bad != nil {
			if bad.status < 400 || bad.status > 599 {
				t.Errorf("refused with %d", bad.status)
			}
			e.refuse(m, bad)
		} else {
			_ = serverKey(r, r.method)
			_ = out.WriteMsg(e.response(m, 200, "", "tag", answerHeaders(m, e)...))
			d := newDialog(e, nil, out)
			d.initAsServer(r, "tag", "<sip:x>")
			_, _ = d.uac.reachBy("UDP")
		}
		if out.last == nil {
			return
		}
		if res, bad := scan(out.last); res == nil || bad != nil || res.isRequest() {
			t.Errorf("answered with what is no response: %q", out.last)
		}
	})
}

func answerHeaders(m *message, e *Endpoint) []Header {
	_, headers := answerSessionTimer(m, e.config, e.config.Clock.Now())
	return headers
}

// FuzzBody checks that SDP found in a body is an unchanged part of it.
func FuzzBody(f *testing.F) {
	f.Add("multipart/mixed;boundary=b", []byte("x\r\n--b\r\nContent-Type: application/sdp\r\n\r\nv=0\r\n--b--"))
	f.Add(`multipart/mixed; boundary="o"`, []byte("--o\nc:multipart/mixed;boundary=i\n\n--i\n\n--i\nc:application/sdp\n\nv=0"))
	f.Fuzz(func(t *testing.T, kind string, body []byte) {
		m := &message{fields: []field{{"content-type", kind}}, body: body}
		if sdp, ok := sessionDescription(m); sdp != nil && !(ok && bytes.Contains(body, sdp)) {
			t.Errorf("found %q in %q", sdp, body)
		}
	})
}
