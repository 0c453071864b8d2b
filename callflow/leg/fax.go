package leg

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

var (
	errNoFaxPeer    = fmt.Errorf("%w: T.38 needs a call of two parties", offeranswer.ErrNoCommonMedia)
	errFaxEncrypted = fmt.Errorf("%w: the call is encrypted, and T.38 is not", offeranswer.ErrNoCommonMedia)
	errFaxRefused   = fmt.Errorf("%w: the answer has no T.38", offeranswer.ErrNoCommonMedia)
)

// FaxPeer is the other end of a leg's fax.
type FaxPeer interface {
	// AnswerFax waits for the answer to the endpoint's offer. The dialog's goroutine calls it.
	AnswerFax(offer offeranswer.T38) (offeranswer.T38, error)
	// RelayFax takes a datagram of the endpoint in a media tick. It must neither block nor retain it.
	RelayFax(datagram []byte)
	// Renegotiated follows each offer and answer. It must not block.
	Renegotiated()
}

// Fax replaces a leg's audio with T.38. Any goroutine may use it.
type Fax struct {
	sdp    *negotiation
	peer   atomic.Pointer[FaxPeer]
	stream atomic.Pointer[session.Fax] // nil until first needed

	// Guarded by the lock of sdp.
	line     *offeranswer.FaxLine // ours; nil while the leg has audio. It is replaced, never changed
	theirs   *offeranswer.T38     // nil if unknown
	declined bool                 // the endpoint's last description had T.38 beside the audio

	mu      sync.Mutex // is taken before the media engine's
	ticking bool
}

// Fax returns a leg's Fax.
func (l *Leg) Fax() *Fax { return &l.sdp.fax }

// Connect sets the peer. Without one, T.38 is refused.
func (f *Fax) Connect(p FaxPeer) { f.peer.Store(&p) }

// Active reports whether the leg has T.38.
func (f *Fax) Active() bool {
	f.sdp.mu.Lock()
	defer f.sdp.mu.Unlock()
	return f.line != nil
}

// Theirs returns the endpoint's attributes, or the zero value if they are unknown.
func (f *Fax) Theirs() (none offeranswer.T38) {
	f.sdp.mu.Lock()
	defer f.sdp.mu.Unlock()
	if f.theirs == nil {
		return none
	}
	return *f.theirs
}

// Send sends the endpoint a datagram, if the leg has T.38.
func (f *Fax) Send(datagram []byte) {
	if s := f.stream.Load(); s != nil {
		s.Send(datagram)
	}
}

// Begin offers T.38 by a re-INVITE, and returns the endpoint's answer. After an error the call continues as it was.
func (f *Fax) Begin(ctx context.Context, offer offeranswer.T38) (answer offeranswer.T38, err error) {
	n := f.sdp
	defer f.open().Offer(false)
	err = n.propose(ctx, func() ([]byte, error) {
		if n.local.Profile.Keying != offeranswer.Plain {
			return nil, errFaxEncrypted
		}
		f.open().Offer(true)
		return offeranswer.NewFaxLine(offer, n.local.Refused).Write(n.again(), offeranswer.SendRecv), nil
	}, func(description []byte) error {
		theirs, accepted := offeranswer.ReadFax(description)
		if !accepted {
			return errFaxRefused
		}
		answer = theirs.T38
		return f.apply(theirs, offer.Answered(answer))
	})
	return answer, err
}

// End offers audio again, beginning with some codecs, and waits for the answer.
func (f *Fax) End(ctx context.Context, first offeranswer.Codecs) error {
	n := f.sdp
	return n.propose(ctx, func() ([]byte, error) {
		if f.line == nil {
			return nil, errOvertaken
		}
		return n.offer(n.again(), first)
	}, n.leg.RemoteAnswer)
}

// answer answers an offer with T.38. If that is refused, audio beside it is accepted.
func (f *Fax) answer(offer []byte, theirs offeranswer.Fax) ([]byte, error) {
	n := f.sdp
	ours, err := f.decide(theirs)
	if err != nil && theirs.WithAudio && !signaling.IsGlare(err) {
		return n.answer(offer, 0)
	}
	if err != nil {
		return nil, err
	}
	at, err := n.answerAt(theirs.Replacing(n.leg.media.Agreed()), 0)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	answer := offeranswer.FaxLine{T38: ours, Others: theirs.Others}.Write(n.next(at), theirs.Direction)
	n.mu.Unlock()
	return n.sendAnswer(answer), f.apply(theirs, ours)
}

// decide returns our attributes for an answer.
func (f *Fax) decide(offer offeranswer.Fax) (none offeranswer.T38, _ error) {
	n, peer := f.sdp, f.peer.Load()
	n.mu.Lock()
	line, before, encrypted := f.line, f.theirs, n.local.Profile.Keying != offeranswer.Plain
	n.codecs.chosen = n.codecs.chosen || n.codecs.inUse().OnlyG711() // after a refusal the fax continues with that
	listsOnly := f.declined && offer.WithAudio || offer.HoldsAudio   // some endpoints have T.38 in all their offers
	n.mu.Unlock()
	switch {
	case line != nil && before != nil && *before == offer.T38: // a refresh, a hold or a new address
		return line.T38, nil
	case encrypted:
		return none, errFaxEncrypted
	case peer == nil || listsOnly:
		return none, errNoFaxPeer
	}
	return (*peer).AnswerFax(offer.T38)
}

// offerSame repeats our T.38 as an offer. The lock of sdp is held.
func (f *Fax) offerSame() []byte {
	f.sdp.local.Sent = f.line.Write(f.sdp.again(), offeranswer.SendRecv)
	return f.sdp.local.Sent
}

// continues applies an answer if that continues the fax.
func (f *Fax) continues(answer []byte) (bool, error) {
	f.sdp.mu.Lock()
	line := f.line
	f.sdp.mu.Unlock()
	theirs, found := offeranswer.ReadFax(answer)
	if line == nil || !found {
		return false, nil
	}
	return true, f.apply(theirs, line.T38)
}

// forget makes the next offer one of audio.
func (f *Fax) forget() {
	f.sdp.mu.Lock()
	defer f.sdp.mu.Unlock()
	f.line = nil
}

func (f *Fax) apply(theirs offeranswer.Fax, ours offeranswer.T38) error {
	n := f.sdp
	audio := n.leg.media.Agreed()
	n.mu.Lock()
	if audio.Format.Name == "" { // after a failover
		audio = offeranswer.Unanswered(n.codecs.ordered(n.peer.Codecs), n.local)
		n.codecs.known = offeranswer.CodecOf(audio.Format)
	}
	f.line, f.theirs = &offeranswer.FaxLine{T38: ours, Others: theirs.Others}, &theirs.T38
	sent := n.local.Sent
	n.mu.Unlock()
	n.videoAnswered(sent) // which ends any video
	return n.apply(theirs.Replacing(audio), nil, "")
}

// open returns the stream of a leg that is open.
func (f *Fax) open() *session.Fax {
	f.stream.CompareAndSwap(nil, session.NewFax(f.sdp.leg.media, func(datagram []byte) {
		if peer := f.peer.Load(); peer != nil {
			(*peer).RelayFax(datagram)
		}
	}))
	return f.stream.Load()
}

// applied follows each change of the session.
func (f *Fax) applied(m offeranswer.Media, theirs []byte) {
	if !m.Fax {
		_, declined := offeranswer.ReadFax(theirs)
		f.sdp.mu.Lock()
		f.line, f.theirs, f.declined = nil, nil, declined
		f.sdp.mu.Unlock()
	}
	f.tick(m.Fax)
	if peer := f.peer.Load(); peer != nil {
		(*peer).Renegotiated()
	}
}

// tick starts or stops the ticks of the stream. That of a stopped leg does not start.
func (f *Fax) tick(on bool) {
	l := f.sdp.leg
	f.mu.Lock()
	defer f.mu.Unlock()
	on = on && l.open.Err() == nil
	if on && !f.ticking {
		l.config.Media.Add(f.open())
	} else if !on && f.ticking {
		l.config.Media.Remove(f.open())
	}
	f.ticking = on
}
