package member

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
)

// relayProfile encrypts relayed audio. Its keys are in the SDP, so it is offered only over TLS.
var relayProfile = offeranswer.Profile{Keying: offeranswer.SDES, Suite: "AEAD_AES_128_GCM", Tag: 1}

// relayedSeat is a seat at another node that mixes the caller. The focus is offered the media that the caller has negotiated,
// so that RTP passes unchanged.
type relayedSeat struct {
	*focusLeg
	media   *session.Session
	offered relayFormat    // guarded by sdp.mu
	seen    relayFormat    // by the last tick
	relay   *session.Relay // nil before connect
}

// relayFormat is the part of a negotiation that the focus must know.
type relayFormat struct {
	Format     codec.Format
	DTMF       uint8
	PacketTime time.Duration
	XR         bool
}

func newRelayedSeat(l *focusLeg) (_ *relayedSeat, err error) {
	s, legs := &relayedSeat{focusLeg: l}, &l.member.call.Node.Legs
	if s.media, err = session.Open(legs.Ports, legs.Registry); err != nil {
		return nil, err
	}
	s.media.TrustSignalled()
	s.sdp.local.SSRC = s.media.SSRC()
	if s.encrypted {
		s.sdp.local.Secrets, s.sdp.local.Profile = s.media.Secrets(), relayProfile
	}
	s.media.ExpectReports(focus.RTCPInterval)
	s.offered = s.callerFormat()
	s.seen = s.offered
	return s, nil
}

func (s *relayedSeat) clock() *engine.Engine { return s.member.call.Node.Legs.Media }

func (s *relayedSeat) connect() {
	m, c := s.member, s.member.call
	m.audio.detach()
	c.Leg.Detach()
	m.stats.beginRelay(c.Leg.Media())
	s.relay = session.NewRelay(c.Leg.Media(), s.media, &m.service.relayed)
	s.clock().Add(s.relay)
	c.OnRenegotiation(s.renegotiate)
	s.renegotiate()
}

func (s *relayedSeat) StateUpdates() <-chan *roster.ParticipantState { return s.updates }
func (s *relayedSeat) linger() bool                                  { return false }
func (s *relayedSeat) unanswered() []conference.Command              { return nil }

func (s *relayedSeat) press(e call.DTMF) {
	s.member.unheard.press(e, s.member.call.Now())
	s.send("DTMF", func(ctx context.Context) error { return s.foci().Key(ctx, s.node, s.participant, e.Digit) })
}

func (s *relayedSeat) Hold(held bool) {
	s.send("hold", func(ctx context.Context) error { return s.foci().Hold(ctx, s.node, s.participant, held) })
}

func (s *relayedSeat) HoldByApplication() {
	k := conference.Command{Verb: conference.Hold, On: true, Application: true}
	s.send("hold", func(ctx context.Context) error { return s.foci().Command(ctx, s.node, s.participant, k) })
}

func (s *relayedSeat) Say(prompts ...prompt.ID) {
	s.send("prompts", func(ctx context.Context) error { return s.foci().Say(ctx, s.node, s.participant, prompts) })
}

func (s *relayedSeat) command(k conference.Command) {
	s.send("command", func(ctx context.Context) error { return s.foci().Command(ctx, s.node, s.participant, k) })
}

// tick relies on the focus always sending RTP. The caller may change its codec without an offer.
func (s *relayedSeat) tick() {
	if format := s.callerFormat(); format != s.seen {
		s.seen = format
		s.renegotiate()
	}
	s.watchFocus(s.media.Silence(s.clock().Now()), s.media.Unheard())
}

// Leave fetches the focus's last media report before the BYE.
func (s *relayedSeat) Leave(cause store.ReleaseCause) {
	s.release(cause)
	ctx, cancel := context.WithTimeout(context.Background(), focus.ReportTimeout)
	defer cancel()
	reports, err := s.foci().Media(ctx, s.node, []store.ParticipantID{s.participant})
	if err != nil {
		s.member.call.Log().Debug("fetching the media report from the focus failed", "node", s.node.Node, "error", err)
	} else if r, known := reports[s.participant]; known {
		s.report.set(r)
	}
	s.hangUpLater(cause)
}

// recoverable includes a media timeout at the focus while the caller's RTP does arrive here.
func (s *relayedSeat) recoverable(cause store.ReleaseCause) bool {
	if cause == store.CauseMediaTimeout {
		return s.member.call.Leg.Media().Silence(s.clock().Now()) < s.timeout()
	}
	return s.focusLeg.recoverable(cause)
}

func (s *relayedSeat) unheard() (silence time.Duration, relayed []timedDTMF) {
	now, mediaNow := s.member.call.Now(), s.clock().Now()
	silence = s.media.Silence(mediaNow)
	if unheard := s.media.Unheard(); unheard > s.timeout() {
		silence = max(silence, unheard)
	}
	for _, p := range s.relay.Pressed() {
		relayed = append(relayed, timedDTMF{call.DTMF{Digit: byte(p.Digit), Method: leg.ByEvent}, now.Add(p.At - mediaNow)})
	}
	return significant(silence), relayed
}

func (s *relayedSeat) collect() { s.member.stats.addRelay(s.report.get().Quality, s.media) }

func (s *relayedSeat) close() {
	if s.relay != nil {
		s.member.call.OnRenegotiation(nil)
		s.clock().Remove(s.relay)
		s.relay = nil
	}
	s.focusLeg.close()
	s.media.Close()
}

func (s *relayedSeat) callerFormat() relayFormat {
	m := s.member.call.Leg.Media().Agreed()
	return relayFormat{Format: m.Format, DTMF: m.DTMF, PacketTime: m.PacketTime, XR: m.XR}
}

// renegotiate sends the focus a re-INVITE if the caller's format has changed. Any goroutine may call it.
func (s *relayedSeat) renegotiate() {
	want := s.callerFormat()
	s.sdp.mu.Lock()
	unchanged := want == s.offered
	s.sdp.mu.Unlock()
	if unchanged {
		return
	}
	s.send("re-INVITE", func(ctx context.Context) error {
		return s.dialog.Negotiate(ctx, func() ([]byte, error) {
			s.sdp.mu.Lock()
			defer s.sdp.mu.Unlock()
			return s.offer(want)
		}, func(answer []byte) error {
			s.sdp.mu.Lock()
			defer s.sdp.mu.Unlock()
			s.offered = want // whatever the answer is
			return s.apply(answer)
		})
	})
}

// offer is always sendrecv: hold is signalled by RPC, and silence must mean that the focus is dead. The lock is held.
func (s *relayedSeat) offer(f relayFormat) ([]byte, error) {
	media := offeranswer.Media{Format: f.Format, DTMF: f.DTMF, PacketTime: f.PacketTime, XR: f.XR}
	return offeranswer.OfferSame(media, s.sdp.next(s.media.AdvertisedAddr()), offeranswer.SendRecv)
}

// apply takes the focus's answer. The lock is held.
func (s *relayedSeat) apply(answer []byte) error {
	agreed, err := s.sdp.local.ReadAnswer(answer, []codec.Format{s.offered.Format}, offeranswer.SendRecv)
	if err != nil {
		return fmt.Errorf("read the focus's answer: %w", err)
	}
	return s.media.Apply(agreed, s.clock().Now())
}

func (s *relayedSeat) LocalOffer() ([]byte, error) {
	s.sdp.mu.Lock()
	defer s.sdp.mu.Unlock()
	return s.offer(s.offered)
}

func (s *relayedSeat) RemoteAnswer(answer []byte) error {
	s.sdp.mu.Lock()
	defer s.sdp.mu.Unlock()
	return s.apply(answer)
}

// Offer answers a session refresh.
func (s *relayedSeat) Offer(offer []byte) ([]byte, error) {
	s.sdp.mu.Lock()
	defer s.sdp.mu.Unlock()
	answer, agreed, err := offeranswer.Answer(offer, []codec.Format{s.offered.Format}, s.sdp.next(s.media.AdvertisedAddr()))
	if err != nil {
		return nil, err
	}
	return answer, s.media.Apply(agreed, s.clock().Now())
}
