package callflow

import (
	"context"
	"crypto/rand"
	"errors"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// The streams of an adapter. PORT stands for its port.
const (
	t38Stream = "m=image PORT udptl t38\r\na=T38FaxVersion:0\r\na=T38MaxBitRate:14400\r\n"
	noAudio   = "m=audio 0 RTP/AVP 0\r\n"
)

func audioStream(types string) string {
	return "m=audio PORT RTP/AVP " + types + " 101\r\na=rtpmap:101 telephone-event/8000\r\n"
}

// adapter is a fax adapter without audio. The test writes its descriptions.
type adapter struct {
	*pair
	sip      *signaling.Endpoint
	media    *net.UDPConn
	offers   chan string // of the node
	answers  chan any    // streams, or a status
	answered chan bool
	ended    chan signaling.End
	dialog   *signaling.Dialog
	theirs   string // the node's last description
}

func (p *pair) adapter() *adapter {
	a := &adapter{pair: p, offers: make(chan string, 8), answers: make(chan any, 1), answered: make(chan bool, 1),
		ended: make(chan signaling.End, 1)}
	var err error
	a.media, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: loopback.Ports(p, 2)})
	p.must(err)
	p.Cleanup(func() { a.media.Close() })
	a.sip, err = signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}}}, a)
	p.must(err)
	p.run(a.sip.Run)
	return a
}

// adapters returns the parties of a forwarded call at node a, which may pass a hairpin.
func (p *pair) adapters(hairpin bool, offered, answered string) (caller, callee *adapter) {
	p.Helper()
	caller, callee = p.adapter(), p.adapter()
	number := p.forwardedTo("5550401", "sip:fax@"+callee.sip.Addrs()[0].Addr.String())
	if hairpin {
		number = p.forwardedTo(frontNumber, "tel:+"+number)
	}
	callee.answers <- answered
	caller.call(number, offered)
	callee.theirs = within(p, callee.offers, "the callee's offer")
	within(p, callee.answered, "the callee's ACK")
	return caller, callee
}

func within[T any](p *pair, c <-chan T, what string) (v T) {
	p.Helper()
	select {
	case v = <-c:
	case <-time.After(time.Minute):
		p.Fatal("never came: ", what)
	}
	return v
}

func (a *adapter) describe(streams string) []byte {
	port := strconv.Itoa(a.media.LocalAddr().(*net.UDPAddr).Port)
	return []byte("v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n" + strings.ReplaceAll(streams, "PORT", port))
}

func (a *adapter) call(number, streams string) {
	a.Helper()
	target := "sip:" + number + "@" + a.nodes["a"].sip.Addrs()[0].Addr.String()
	dialog, answer, err := a.sip.Dial(a.Context(), signaling.DialRequest{Target: target, Offer: a.describe(streams)}, a)
	a.must(err)
	a.dialog, a.theirs = dialog, string(answer)
}

func (a *adapter) ServeInvite(ctx context.Context, in *signaling.Invite) {
	answer, err := a.Offer(in.Offer())
	if err == nil {
		a.dialog, _, err = in.Accept(ctx, answer, a)
	}
	if err == nil {
		a.answered <- true
	}
}

func (a *adapter) Offer(offer []byte) ([]byte, error) {
	a.offers <- string(offer)
	select {
	case answer := <-a.answers:
		if status, refuses := answer.(int); refuses {
			return nil, &signaling.StatusError{Status: status}
		}
		return a.describe(answer.(string)), nil
	case <-a.Context().Done():
		return nil, a.Context().Err()
	}
}

func (a *adapter) LocalOffer() ([]byte, error) { return nil, errors.ErrUnsupported }
func (a *adapter) RemoteAnswer([]byte) error   { return errors.ErrUnsupported }
func (a *adapter) Info(string, []byte) int     { return 415 }
func (a *adapter) Ended(end signaling.End)     { a.ended <- end }

// reinvite sends an offer. The function waits for the response, and wants a status.
func (a *adapter) reinvite(streams string) (gets func(status int)) {
	result := make(chan error, 1)
	go func() {
		result <- a.dialog.Negotiate(a.Context(), func() ([]byte, error) { return a.describe(streams), nil },
			func(answer []byte) error { a.theirs = string(answer); return nil })
	}()
	return func(status int) {
		a.Helper()
		err := within(a.pair, result, "the response to a re-INVITE")
		refused, is := errors.AsType[*signaling.StatusError](err)
		if status == 200 && err != nil || status != 200 && (!is || refused.Status != status) {
			a.Fatalf("the re-INVITE gets %v, want %d", err, status)
		}
	}
}

// isOffered waits for an offer that matches a pattern, and answers with streams or a status.
func (a *adapter) isOffered(pattern string, answer any) {
	a.Helper()
	a.theirs = within(a.pair, a.offers, "an offer with "+pattern)
	a.answers <- answer
	a.wasTold(pattern)
}

func (a *adapter) wasTold(pattern string) {
	a.Helper()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(a.theirs) {
		a.Fatalf("the description does not match %q:\n%s", pattern, a.theirs)
	}
}

func (a *adapter) beginsFax(with *adapter) {
	a.Helper()
	gets := a.reinvite(t38Stream)
	with.isOffered("m=image [1-9]", t38Stream)
	gets(200)
}

// faxesWith wants datagrams to pass both ways, with sequence numbers that look like STUN, DTLS, RTP and RTCP.
func (a *adapter) faxesWith(b *adapter) {
	a.Helper()
	for from, to := range map[*adapter]*adapter{a: b, b: a} {
		node, _ := offeranswer.ReadFax([]byte(from.theirs))
		for _, sequence := range []string{"\x00\x01", "\x16\xfe", "\x80\x00", "\x80\xc8"} {
			datagram := sequence + "\x10" + rand.Text()[:16] + "\x00\x00"
			a.eventually("a datagram arrives", func() bool {
				_, err := from.media.WriteToUDPAddrPort([]byte(datagram), node.Remote)
				a.must(err)
				return to.receives(datagram)
			})
		}
	}
}

func (a *adapter) receives(datagram string) bool {
	a.must(a.media.SetReadDeadline(time.Now().Add(100 * time.Millisecond)))
	for b := make([]byte, 2048); ; {
		n, err := a.media.Read(b)
		if err != nil || string(b[:n]) == datagram {
			return err == nil
		}
	}
}

// hangsUpOn ends a call that must still be up, and has had no other re-INVITEs than the expected ones.
func (a *adapter) hangsUpOn(b *adapter) {
	a.Helper()
	if len(a.offers)+len(b.offers) > 0 {
		a.Fatal("there is another re-INVITE")
	}
	a.must(b.dialog.Alive(a.Context()))
	a.must(a.dialog.Hangup(a.Context(), signaling.Reason{}))
	within(a.pair, b.ended, "a BYE")
	a.nothingLeft()
}

// legsUse waits until the calls at node a have only these codecs.
func (p *pair) legsUse(codecs offeranswer.Codecs) {
	p.Helper()
	p.eventually("all legs use "+string(codecs), func() bool {
		return p.nodes["a"].engine.Node.Calls.Find(func(c *call.Call) bool {
			return c.Leg.Live() == nil || !codecs.Has(offeranswer.CodecOf(c.Leg.Live().Agreed().Format))
		}) == nil
	})
}
