package callflow

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// station is a SIP endpoint without audio that takes any number of calls at node b. It answers at once, or redirects.
type station struct {
	*pair
	name    string
	sip     *signaling.Endpoint
	address string
	sdp     []byte
	calls   chan<- arrival

	mu       sync.Mutex
	redirect []signaling.Header

	redirected atomic.Int32 // calls so far
	refusal    atomic.Int32 // the status with which it refuses calls, or 0
}

// arrival is a call that a station has answered.
type arrival struct {
	at     string
	shown  string // the display name, the caller ID and the diverting parties
	header func(name string) []string
	dialog *signaling.Dialog
}

func (p *pair) station(t *testing.T, name string, calls chan<- arrival) *station {
	rtp, err := net.ListenPacket("udp", "127.0.0.1:0")
	p.must(err)
	t.Cleanup(func() { _ = rtp.Close() })
	s := &station{pair: p, name: name, calls: calls}
	s.sdp = fmt.Appendf(nil, "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d RTP/AVP 0\r\n",
		rtp.LocalAddr().(*net.UDPAddr).Port)
	s.sip, s.address = listen(t, s)
	return s
}

// register makes the station the phone of a new user.
func (s *station) register(u store.SIPUser) *station {
	u.Username, u.Realm = s.name, "test"
	u.HA1MD5, u.HA1SHA256 = screening.HA1(s.name, "test", "secret")
	s.must(s.store.PutSIPUser(s.Context(), u))
	_, err := s.sip.Registration(signaling.DialRequest{Target: s.atNode(""), Credentials: s.credentials()}).Renew(s.Context())
	s.must(err)
	return s
}

func (s *station) credentials() *signaling.Credentials {
	return &signaling.Credentials{Username: s.name, Password: "secret"}
}

func (p *pair) atNode(user string) string {
	return "sip:" + strings.TrimPrefix(user+"@"+p.nodes["b"].sip.Addrs()[0].Addr.String(), "@")
}

func (s *station) redirectTo(uri string, more ...signaling.Header) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.redirect = append(more, signaling.Header{Name: "Contact", Value: "<" + uri + ">"})
}

// dial returns the dialog, or the status of the refusal.
func (s *station) dial(ctx context.Context, r signaling.DialRequest) (*signaling.Dialog, int) {
	r.Offer = s.sdp
	dialog, _, err := s.sip.Dial(ctx, r, s)
	if refused, is := errors.AsType[*signaling.StatusError](err); is {
		return nil, refused.Status
	}
	s.must(err)
	return dialog, 200
}

func (s *station) ServeInvite(ctx context.Context, in *signaling.Invite) {
	if status := s.refusal.Load(); status != 0 {
		_ = in.Reject(signaling.Rejection{Status: int(status)})
		return
	}
	s.mu.Lock()
	redirect := s.redirect
	s.mu.Unlock()
	if redirect != nil {
		s.redirected.Add(1)
		_ = in.Reject(signaling.Rejection{Status: 302, Headers: redirect})
		return
	}
	a := arrival{at: s.name, shown: strings.TrimSpace(in.From().Display + " " + in.From().User)}
	for _, d := range in.Diversions() {
		a.shown += " via " + d.User
	}
	headers := map[string][]string{}
	for _, name := range []string{"Identity", "P-Asserted-Identity", "Diversion", "History-Info", "X-Ticket", "Alert-Info", "Call-Info"} {
		headers[name] = in.Header(name)
	}
	a.header = func(name string) []string { return headers[name] }
	var err error
	if a.dialog, _, err = in.Accept(ctx, s.sdp, s); err == nil {
		s.calls <- a
	}
}

func (s *station) LocalOffer() ([]byte, error)  { return s.sdp, nil }
func (s *station) Offer([]byte) ([]byte, error) { return s.sdp, nil }
func (s *station) RemoteAnswer([]byte) error    { return nil }
func (s *station) Info(string, []byte) int      { return 415 }
func (s *station) Ended(signaling.End)          {}
