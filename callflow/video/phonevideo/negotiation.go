package phonevideo

import (
	"bytes"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/phone"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// negotiation is the leg.Video of a call. It is safe for concurrent use.
type negotiation struct {
	call *call.Call
	pool *phone.Pool
	// Work for the call's turn.
	changed, needsKeyFrame atomic.Bool

	mu         sync.Mutex
	allowed    bool
	customer   store.CustomerID
	line       *offeranswer.VideoLine // what the phone can do, or nil if it wants no video; replaced, never changed
	firstOffer bool                   // line is only our proposal to a callee
	preferred  video.Codec
	offered    offeranswer.VideoLine // by our last offer
	stream     *phone.Stream         // nil unless video is offered or agreed
	agreed     offeranswer.VideoLine
	keys       []byte // of the previous stream
	failure    error  // of the last attempt to set a stream up
}

// state is a snapshot of a negotiation.
type state struct {
	allowed   bool
	line      *offeranswer.VideoLine
	preferred video.Codec
	peer      *sfu.Peer // nil unless video is agreed
	agreed    offeranswer.VideoLine
	keys      []byte
	failure   error
}

func (n *negotiation) state() state {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := state{allowed: n.allowed, line: n.line, preferred: n.preferred, agreed: n.agreed, keys: n.keys, failure: n.failure}
	if n.hasVideo() {
		s.peer, s.keys = n.stream.Peer(), n.stream.Keys()
	}
	return s
}

// allow sets whether the call may have video. It reports whether that has ended a stream.
func (n *negotiation) allow(allowed bool, customer store.CustomerID) (ended bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.allowed, n.customer = allowed, customer
	return !allowed && n.closeStream()
}

func (n *negotiation) prefer(c video.Codec) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.preferred = c
}

// refused gives up on video that a rejected INVITE was to add. It reports whether there was any.
func (n *negotiation) refused() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !n.hasVideo() && n.drop()
}

func (n *negotiation) Offer(audio offeranswer.Local) (none offeranswer.VideoSection) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.line == nil || !n.openStream() {
		return none
	}
	n.offered = n.line.WithOneCodec(n.preferred)
	if n.firstOffer {
		n.offered.Formats, n.offered.Profile = n.line.Formats, offeranswer.Profile{Keying: audio.Profile.Keying}
	}
	return n.stream.Describe(n.offered, nil)
}

func (n *negotiation) Answered(answer []byte, audio offeranswer.Local) {
	defer n.notify(&n.changed)
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.stream == nil {
		return
	}
	v, accepted := n.offered.ReadAnswer(answer, audio)
	if !accepted {
		n.drop()
		return
	}
	line := *n.line
	line.Profile = v.Profile
	if n.firstOffer {
		line = v.VideoLine
	}
	n.line, n.firstOffer = &line, false
	n.apply(v, n.offered.Formats)
}

func (n *negotiation) Answer(offer []byte, audio offeranswer.Local) (none offeranswer.VideoSection) {
	held := n.call.Leg.OnHold()
	defer n.notify(&n.changed)
	n.mu.Lock()
	defer n.mu.Unlock()
	v, found := offeranswer.ReadVideo(offer, audio, n.agreed.Profile.Client)
	if !found {
		// Without a stream the phone only repeats our refusal. Its line stays valid, unless it is less secure than the audio now.
		if n.stream != nil || n.line != nil && n.line.Profile.Keying != audio.Profile.Keying {
			n.drop()
		}
		return none
	}
	line := v.VideoLine
	if held && n.line != nil { // our later offers must not prolong the hold
		line.Direction = n.line.Direction
	}
	n.line, n.firstOffer = &line, false
	v.VideoLine = v.WithOneCodec(n.preferred)
	if !n.openStream() || !n.apply(v, v.Formats) {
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

// openStream reports whether there is a stream at the audio's address.
func (n *negotiation) openStream() bool {
	if !n.allowed {
		return false
	}
	audio := n.call.Leg.Media()
	local := audio.Addr().Addr()
	if n.stream != nil && n.stream.Local() == local {
		return true
	}
	n.closeStream()
	n.stream, n.failure = n.pool.Open(phone.Call{
		Customer: string(n.customer), Local: local, CNAME: offeranswer.CNAME(audio.SSRC()), Keys: n.keys,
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

func (n *negotiation) apply(v offeranswer.Video, ours []offeranswer.VideoFormat) bool {
	if n.agreed, n.failure = v.VideoLine, n.stream.Apply(v, ours); n.failure != nil {
		n.drop()
	}
	return n.failure == nil
}

// drop ends video until the phone offers it again.
func (n *negotiation) drop() (hadStream bool) {
	n.line = nil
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
