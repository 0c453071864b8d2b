package phonevideo

import (
	"bytes"
	"cmp"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/phone"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// negotiation is the leg.Video of a call. It is safe for concurrent use.
type negotiation struct {
	call *call.Call
	pool *phone.Pool
	// Work for the call's turn.
	changed, needsKeyFrame atomic.Bool

	mu        sync.Mutex
	choice    choice
	described offeranswer.VideoLine    // by our last offer or answer
	proposal  offeranswer.VideoFormats // its formats, if they are a choice.proposal that has no answer yet
	partial   bool                     // more of that did not fit
	stream    *phone.Stream            // nil unless video is offered or agreed
	agreed    offeranswer.VideoLine
	keys      []byte // of the previous stream
	failure   error  // of the last attempt to set a stream up
}

// state is a snapshot of a negotiation.
type state struct {
	choice
	peer       *sfu.Peer // nil unless video is agreed
	agreed     offeranswer.VideoLine
	needsOffer bool
	keys       []byte
	failure    error
}

func (n *negotiation) state() state {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := state{choice: n.choice, agreed: n.agreed, needsOffer: n.choice.on() && n.choice.wantsStream(), keys: n.keys, failure: n.failure}
	if n.hasVideo() {
		s.peer, s.keys, s.needsOffer = n.stream.Peer(), n.stream.Keys(), s.outdates(n.described.Formats, n.stream.Codec())
	}
	s.needsOffer = s.needsOffer || len(s.proposal()) > 0
	return s
}

// setTerms reports whether the terms have ended a stream. What was agreed for a bridge is of no use elsewhere.
func (n *negotiation) setTerms(t terms) (ended bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	ends := !t.allowed || n.choice.bridged && !t.bridged
	n.choice.setTerms(t)
	return ends && n.closeStream()
}

// followOff reports whether the other party's wish has ended a stream.
func (n *negotiation) followOff() (ended bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.choice.followOff() && n.closeStream()
}

func (n *negotiation) prefer(c video.Codec) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.choice.preferred = c
}

// refused gives up on what a rejected INVITE was to change. It reports whether that was to add video.
func (n *negotiation) refused() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	proposal := n.takeProposal()
	switch {
	case proposal != nil:
		n.choice.declined(proposal, n.partial)
	case !n.hasVideo():
		return n.drop()
	case n.choice.bridged && n.choice.on():
		n.choice.forget(n.described.Formats.Without(offeranswer.VideoFormats{{Codec: n.stream.Codec()}}))
	}
	return !n.hasVideo() && n.closeStream()
}

func (n *negotiation) Offer(audio offeranswer.Local, room int) (none offeranswer.VideoSection) {
	n.mu.Lock()
	defer n.mu.Unlock()
	c := &n.choice
	n.proposal = nil
	if formats := c.proposal(); len(formats) > 0 {
		return n.propose(formats, audio, room)
	}
	if len(c.usable()) == 0 || n.stream == nil && !c.wantsStream() || !n.openStream() {
		return none
	}
	n.described = *c.line
	n.described.Formats = offeranswer.VideoFormats{c.format()}
	return n.stream.Describe(n.described, nil)
}

func (n *negotiation) Answered(answer []byte, audio offeranswer.Local) {
	defer n.notify(&n.changed)
	n.mu.Lock()
	defer n.mu.Unlock()
	proposal := n.takeProposal()
	if n.stream == nil {
		return
	}
	switch v, accepted := n.described.ReadAnswer(answer, audio); {
	case accepted:
		n.choice.accepted(v.VideoLine, proposal)
		n.apply(v)
	case proposal != nil:
		n.choice.declined(proposal, n.partial)
		n.closeStream()
	default:
		n.drop()
	}
}

func (n *negotiation) Answer(offer []byte, audio offeranswer.Local) (none offeranswer.VideoSection) {
	held := n.call.Leg.OnHold()
	defer n.notify(&n.changed)
	n.mu.Lock()
	defer n.mu.Unlock()
	c := &n.choice
	v, found := offeranswer.ReadVideo(offer, audio, n.agreed.Profile.Client)
	// A phone without video only repeats our refusal. Its line stays valid, unless it is less secure than the audio now.
	if found {
		c.offered(new(v.VideoLine), held)
	} else if n.hasVideo() || c.line != nil && c.line.Profile.Keying != audio.Profile.Keying {
		c.offered(nil, held)
	}
	if !found || len(c.usable()) == 0 {
		n.closeStream()
		return none
	}
	v.Formats = offeranswer.VideoFormats{c.format()}
	n.described = v.VideoLine
	if !n.openStream() || !n.apply(v) {
		return none
	}
	return n.stream.Describe(v.VideoLine, &v.Keys)
}

func (n *negotiation) MediaControl(body []byte) {
	if p := n.state().peer; p != nil && bytes.Contains(body, []byte("picture_fast_update")) {
		p.Refresh()
	}
}

func (n *negotiation) notify(work *atomic.Bool) {
	work.Store(true)
	n.call.Wake()
}

// hasVideo is called with the lock held, as are all methods below.
func (n *negotiation) hasVideo() bool { return n.stream != nil && n.stream.Peer() != nil }

// propose leaves opaque formats to a later offer if they exceed the room, because a fragmented INVITE may not arrive.
func (n *negotiation) propose(formats offeranswer.VideoFormats, audio offeranswer.Local, room int) (section offeranswer.VideoSection) {
	if !n.openStream() {
		return section
	}
	n.described = *cmp.Or(n.choice.line, &n.agreed)
	if n.choice.line == nil && (n.choice.calling || n.agreed.Formats == nil || n.agreed.Profile.Keying != audio.Profile.Keying) {
		n.described = offeranswer.NewVideoLine(nil, audio)
	}
	if !n.choice.on() {
		n.described.Direction = offeranswer.SendRecv
	}
	for count := len(formats); ; count-- {
		n.described.Formats, n.proposal, n.partial = formats[:count], formats[:count], count < len(formats)
		section = n.stream.Describe(n.described, nil)
		if len(section.Text) <= room || count == 1 || !formats[count-1].Codec.Opaque() {
			return section
		}
	}
}

func (n *negotiation) takeProposal() (proposal offeranswer.VideoFormats) {
	proposal, n.proposal = n.proposal, nil
	return proposal
}

// openStream reports whether there is a stream at the audio's address.
func (n *negotiation) openStream() bool {
	if !n.choice.allowed {
		return false
	}
	audio := n.call.Leg.Media()
	local := audio.Addr().Addr()
	if n.stream != nil && n.stream.Local() == local {
		return true
	}
	n.closeStream()
	n.stream, n.failure = n.pool.Open(phone.Call{
		Customer: string(n.choice.customer), Local: local, CNAME: offeranswer.CNAME(audio.SSRC()), Keys: n.keys,
		RequestKeyFrame: func() { n.notify(&n.needsKeyFrame) },
		Origin: func() phone.Origin {
			from := audio.Expected()
			return phone.Origin{Signaling: from.Host, Audio: from.Heard, NAT: from.Learned}
		},
	})
	if n.failure != nil {
		n.drop()
	}
	return n.failure == nil
}

func (n *negotiation) apply(v offeranswer.Video) bool {
	if n.choice.bridged {
		n.choice.preferred = v.Formats[0].Codec
	}
	n.agreed, n.failure = v.VideoLine, n.stream.Apply(v, n.described.Formats)
	if n.failure != nil {
		n.drop()
	}
	return n.failure == nil
}

// drop ends video until the phone, or the other party of a bridge, turns it on again.
func (n *negotiation) drop() (hadStream bool) {
	n.choice.line = nil
	n.choice.lead()
	return n.closeStream()
}

func (n *negotiation) closeStream() (hadStream bool) {
	if n.stream == nil {
		return false
	}
	if n.hasVideo() {
		n.keys = n.stream.Keys()
	}
	n.stream.Close()
	n.stream = nil
	return true
}
