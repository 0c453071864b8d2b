package callflow

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// handset is a phone with real phones' quirks: it can refuse a re-INVITE, change its codec in mid-call, send DTMF only in-band, or keep
// sending RTP to the first address. It is a signaling.DialogHandler and an engine.Ticker.
type handset struct {
	*pair
	sip       *signaling.Endpoint
	dialog    *signaling.Dialog
	ended     chan signaling.End
	rang      chan bool // it is being called
	talks     chan bool // likewise, when it has answered
	lifted    chan bool // closed: it answers
	ingress   string    // the node that it calls for early media; empty: a
	elsewhere string    // redirect target; empty: it accepts calls

	mu        sync.Mutex
	media     *session.Session
	says      float64 // Hz; 0: it sends no RTP
	voice     []int16 // a second of that
	at        int     // sample of the tone
	keys      []int16 // still to be sent
	heard     tone.Sound
	version   uint64
	refuses   int    // status for re-INVITEs; 0: it accepts them
	stubborn  bool   // it answers them, and its RTP goes to where it went
	gone      bool   // it sends neither RTP nor RTCP
	offers    int    // that came
	caller    string // in the From of the last call to it
	connected string // in the latest P-Asserted-Identity
	progress  []int  // the provisional responses that it has got
	sdpAddr   netip.AddrPort
	requests  []string // see noteRequest
	ownCallID string
}

// handset starts a handset that sends a tone. Unless pretended is 0, it advertises that RTP port.
func (p *pair) handset(n int, pretended uint16) *handset {
	p.Helper()
	h := &handset{pair: p, says: tone.Caller(n), ended: make(chan signaling.End, 1), rang: make(chan bool, 8), talks: make(chan bool, 8), lifted: make(chan bool), heard: tone.Sound{Rate: 8000}}
	h.voice = tone.Sine(8000, h.says, -20, time.Second).Samples // whole periods of whole Hz
	first := uint16(loopback.Ports(p, 4))
	ports, err := sockets.NewPorts(netip.MustParseAddr("127.0.0.1"), first, first+3)
	p.must(err)
	h.media, err = session.Open(ports, codec.Standard())
	p.must(err)
	p.Cleanup(h.media.Close)
	h.sdpAddr = h.media.Addr()
	if pretended != 0 {
		h.sdpAddr = netip.AddrPortFrom(h.sdpAddr.Addr(), pretended)
	}
	h.sip, err = signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "udp", Addr: loopback.Address(loopback.Ports(p, 1))}},
		Logger: hclog.NewNullLogger(), Clock: clockwork.NewRealClock(), Observe: h.observe}, h)
	p.must(err)
	ticks := engine.New(1)
	ticks.Add(h)
	p.run(ticks.Run, h.sip.Run)
	return h
}

// ServeInvite answers a call, after it has rung for as long as the test says.
func (h *handset) ServeInvite(ctx context.Context, in *signaling.Invite) {
	var elsewhere string
	h.set(func() { elsewhere = h.elsewhere })
	if elsewhere != "" {
		_ = in.Reject(signaling.Rejection{Status: 302, Headers: []signaling.Header{{Name: "Contact", Value: "<" + elsewhere + ">"}}})
		return
	}
	h.set(func() { h.caller = in.From().User })
	_ = in.Ringing()
	h.rang <- true
	select {
	case <-h.lifted:
	case <-ctx.Done():
		return
	}
	answer, err := h.Offer(in.Offer())
	if err != nil {
		h.Error(err)
		return
	}
	if h.dialog, _, err = in.Accept(ctx, answer, h); err != nil {
		h.Error(err)
	}
	h.talks <- true
}

// lift answers the call that rings.
func (h *handset) lift() {
	close(h.lifted)
	<-h.talks
}

// call calls a node.
func (h *handset) call(ctx context.Context, n int, node string) {
	h.Helper()
	offer, err := h.LocalOffer()
	h.must(err)
	dialog, answer, err := h.sip.Dial(ctx, signaling.DialRequest{Target: "sip:" + testNumber + "@" + h.nodes[node].sip.Addrs()[0].Addr.String(),
		From: signaling.Party{User: fmt.Sprint("caller", n)}, Offer: offer}, h)
	h.must(err)
	h.dialog = dialog
	h.must(h.RemoteAnswer(answer))
}

// press sends in-band DTMF in place of the handset's tone.
func (h *handset) press(keys string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.keys = append(h.keys, tone.Keys(8000, keys, -10, 120*time.Millisecond, 120*time.Millisecond).Samples...)
}

// sendKeys sends DTMF by SIP INFO, because gaps on a busy machine would split an in-band digit in two.
func (h *handset) sendKeys(keys string) {
	h.Helper()
	for _, digit := range []byte(keys) {
		h.must(h.dialog.SendKey(h.Context(), digit))
	}
}

// redirect makes the handset answer calls with a 302.
func (h *handset) redirect(uri string) { h.set(func() { h.elsewhere = uri }) }

func (h *handset) set(do func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
}

func (h *handset) local() offeranswer.Local {
	h.version++
	return offeranswer.Local{Addr: h.sdpAddr, SessionID: 1, Version: h.version}
}

func (h *handset) format(name string) codec.Format {
	for _, f := range codec.Standard().Formats() {
		if f.Name == name {
			return f
		}
	}
	h.Fatal("no codec ", name)
	return codec.Format{}
}

// offer returns an SDP offer for a codec and a direction, without telephone events.
func (h *handset) offer(name string, d offeranswer.Direction) ([]byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return offeranswer.OfferSame(offeranswer.Media{Format: h.format(name), PacketTime: session.FrameTime}, h.local(), d)
}

// renegotiate changes the call by re-INVITE.
func (h *handset) renegotiate(ctx context.Context, name string, d offeranswer.Direction) {
	h.Helper()
	offer, err := h.offer(name, d)
	h.must(err)
	h.must(h.dialog.Negotiate(ctx, func() ([]byte, error) { return offer, nil }, func(answer []byte) error {
		agreed, err := offeranswer.ReadAnswer(answer, []codec.Format{h.format(name)}, d)
		if err != nil {
			return err
		}
		return h.media.Apply(agreed, h.nodes["a"].media.Now())
	}))
}

func (h *handset) LocalOffer() ([]byte, error) { return h.offer("PCMU", offeranswer.SendRecv) }

func (h *handset) RemoteAnswer(answer []byte) error {
	agreed, err := offeranswer.ReadAnswer(answer, []codec.Format{h.format("PCMU")}, offeranswer.SendRecv)
	if err != nil {
		return err
	}
	return h.media.Apply(agreed, h.nodes["a"].media.Now())
}

func (h *handset) Offer(offer []byte) ([]byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.offers++
	if h.refuses != 0 {
		return nil, &signaling.StatusError{Status: h.refuses}
	}
	answer, agreed, err := offeranswer.Answer(offer, codec.Standard().Formats(), h.local())
	if err != nil || h.stubborn {
		return answer, err
	}
	return answer, h.media.Apply(agreed, h.nodes["a"].media.Now())
}

func (h *handset) Info(string, []byte) int { return 415 }

func (h *handset) Ended(end signaling.End) { h.ended <- end }

// Tick receives and sends one frame, at 8 kHz.
func (h *handset) Tick(now time.Duration, by *session.Traffic) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.gone {
		return
	}
	var frame [320]int16
	by.Receive(h.media, now)
	n, _ := h.media.Read(frame[:])
	if n != 160 {
		return
	}
	h.heard.Samples = append(h.heard.Samples, frame[:n]...)
	if h.says == 0 {
		return
	}
	if len(h.keys) > 0 {
		copied := copy(frame[:n], h.keys)
		clear(frame[copied:n])
		h.keys = h.keys[copied:]
	} else {
		copy(frame[:n], h.tone(n))
	}
	by.Send(h.media, frame[:n])
}

// tone returns the next n samples to send.
func (h *handset) tone(n int) []int16 {
	at := h.at
	h.at = (h.at + n) % len(h.voice)
	return h.voice[at : at+n]
}

// hears waits until a tone is present in the last second, or absent.
func (h *handset) hears(frequency float64, is bool) {
	h.Helper()
	h.eventually(fmt.Sprintf("a handset hears %.0f Hz: %v", frequency, is), func() bool {
		newest := h.newest(time.Second)
		return len(newest.Samples) == 8000 && tone.Heard(newest.Samples, 8000, 0, time.Second, frequency) == is
	})
}

// hearsAnew waits until it has heard a tone for a second from now on.
func (h *handset) hearsAnew(frequency float64) {
	h.Helper()
	before := len(h.newest(time.Hour).Samples)
	h.eventually(fmt.Sprintf("a handset hears %.0f Hz anew", frequency), func() bool {
		all := h.newest(time.Hour).Samples
		return len(all) >= before+8000 && tone.Heard(all[len(all)-8000:], 8000, 0, time.Second, frequency)
	})
}

// hearsWords waits for half a second of sound after the offset since.
func (h *handset) hearsWords(since time.Duration) {
	h.Helper()
	h.eventually("a handset hears words", func() bool {
		heard, loud := h.newest(time.Hour).Between(since, time.Hour), 0
		for len(heard.Samples) >= 400 {
			if tone.RMS(heard.Samples[:400]) > -40 {
				loud++
			}
			heard.Samples = heard.Samples[400:]
		}
		return loud >= 10
	})
}

func (h *handset) newest(d time.Duration) tone.Sound {
	h.mu.Lock()
	defer h.mu.Unlock()
	n := min(len(h.heard.Samples), int(d.Seconds()*8000))
	return tone.Sound{Rate: 8000, Samples: append([]int16(nil), h.heard.Samples[len(h.heard.Samples)-n:]...)}
}
