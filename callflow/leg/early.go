package leg

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// An outbound leg has one media session, but may have several callees: the branches of a fork, and the carriers that were tried
// before. The session follows the callee that has sent SDP last, and in the end the one that answers. All others are excluded from it,
// or their packets could be taken for those of a peer behind a NAT, and they would be sent the conversation.

// maxGone is how many former callees stay excluded. The oldest are forgotten.
const maxGone = 64

// EarlyMedia is the signaling.EarlyHandler of a leg.
type EarlyMedia struct {
	leg *Leg

	mu       sync.Mutex
	listener EarlyListener // may be nil
	callees  []*callee     // of the current INVITE, in the order of their latest SDP
	followed *callee       // nil if the session has no callee's SDP in force
	audio    *earlyAudio   // ticks the session while a callee is followed
	keys     int           // that Press has sent
	gone     []origin      // of callees who will not be the peer
}

// Early returns the media of an outbound leg before its answer. Any goroutine may call it.
func (l *Leg) Early() *EarlyMedia {
	if l.early.Load() == nil {
		l.early.CompareAndSwap(nil, &EarlyMedia{leg: l})
	}
	return l.early.Load()
}

var _ signaling.EarlyHandler = (*EarlyMedia)(nil)

// callee is an early dialog that has SDP.
type callee struct {
	tag     string
	agreed  offeranswer.Media
	updated *offeranswer.Local // our answer to its latest UPDATE, or nil
	origin
}

// origin is where a callee's media may come from.
type origin struct {
	signalled netip.AddrPort
	learned   session.Sender // zero unless its packets have come from elsewhere
}

// Listen sets the listener for the early media of the calls that Dial makes. Without one, that audio is discarded.
func (e *EarlyMedia) Listen(listener EarlyListener) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.listener = listener
}

// maxEarlyKeys is enough for a menu and an account number. More would be a channel that nobody pays for.
const maxEarlyKeys = 32

// Press sends a key to the callee whose early media is heard, if there is one. The caller's audio never reaches it.
func (e *EarlyMedia) Press(digit byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.audio != nil && e.keys < maxEarlyKeys {
		e.keys++
		e.audio.press(dtmf.Digit(digit))
	}
}

func (e *EarlyMedia) find(tag string) *callee {
	if i := slices.IndexFunc(e.callees, func(c *callee) bool { return c.tag == tag }); i >= 0 {
		return e.callees[i]
	}
	return nil
}

func (e *EarlyMedia) EarlyAnswer(tag string, sdp []byte) {
	agreed, err := e.leg.sdp.readAnswer(sdp)
	if err != nil {
		e.leg.app.Log().Debug("early media ignored", "error", err)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	c := e.find(tag)
	if c == nil {
		c = &callee{tag: tag}
	}
	e.renew(c, agreed)
}

// EarlyOffer keeps our address, because the other callees know it too.
func (e *EarlyMedia) EarlyOffer(tag string, offer []byte) ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	c := e.find(tag)
	if c == nil {
		return nil, errors.New("the SDP answer of this early dialog was unusable")
	}
	local, formats := e.leg.sdp.current()
	if c.updated != nil {
		local = *c.updated
	}
	local.Version++
	answer, agreed, err := offeranswer.Answer(offer, formats, local)
	if err != nil {
		return nil, err
	}
	if agreed.Profile.Keying == offeranswer.Plain && c.agreed.Profile.Keying != offeranswer.Plain {
		return nil, fmt.Errorf("%w: the call is encrypted, and the offer is not", offeranswer.ErrNoCommonMedia)
	}
	local.Sent = answer
	c.updated = &local
	e.renew(c, agreed)
	return answer, nil
}

func (e *EarlyMedia) EarlyEnded(tag string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c := e.find(tag); c != nil {
		e.drop(func(other *callee) bool { return other == c })
		e.followNewest()
	}
}

func (e *EarlyMedia) Declined(sdp []byte) {
	agreed, err := e.leg.sdp.readAnswer(sdp)
	if err != nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.remember(origin{signalled: agreed.Remote})
	e.exclude()
}

// answered applies the SDP of the callee who has answered. If its early media was playing, the audio continues without a gap.
func (e *EarlyMedia) answered(dialog signaling.DialogState, sdp []byte) error {
	l := e.leg
	e.mu.Lock()
	defer e.mu.Unlock()
	winner := e.find(dialog.RemoteTag)
	e.stopAudio()
	e.drop(func(c *callee) bool { return c != winner })
	e.callees, e.followed = nil, nil
	peer := l.media.Expected()
	peer.Host, peer.ConsentTimeout = dialog.Peer.Addr(), UnheardTime
	l.media.Expect(peer)
	defer e.exclude()
	if winner == nil || winner.updated == nil {
		return l.RemoteAnswer(sdp)
	}
	l.sdp.mu.Lock()
	l.sdp.local = *winner.updated
	l.sdp.mu.Unlock()
	return l.sdp.apply(winner.agreed, sdp, "")
}

// end follows each Dial, however it has ended.
func (e *EarlyMedia) end() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.drop(func(*callee) bool { return true })
}

// renew takes a callee's new SDP. The lock is held, here and in all methods below.
func (e *EarlyMedia) renew(c *callee, agreed offeranswer.Media) {
	c.agreed, c.signalled = agreed, agreed.Remote
	e.callees = append(slices.DeleteFunc(e.callees, func(other *callee) bool { return other == c }), c)
	e.followNewest()
}

// followNewest bypasses negotiation.apply: the application has not begun, and a sendonly announcement is no hold.
func (e *EarlyMedia) followNewest() {
	l := e.leg
	if len(e.callees) == 0 {
		return
	}
	c := e.callees[len(e.callees)-1]
	if c != e.followed {
		e.unfollow()
	}
	e.followed = c
	if err := l.media.Apply(c.agreed, l.config.Media.Now()); err != nil {
		l.app.Log().Debug("early media ignored", "error", err)
		e.unfollow()
		return
	}
	e.exclude()
	if e.audio == nil {
		e.audio = l.startEarlyAudio(e.listener)
	}
}

func (e *EarlyMedia) unfollow() {
	e.stopAudio()
	if c := e.followed; c != nil {
		if sender, learned := e.leg.media.Forget(); learned {
			c.learned = sender
		}
		e.followed = nil
	}
}

func (e *EarlyMedia) stopAudio() {
	if e.audio != nil {
		e.leg.config.Media.Remove(e.audio)
		e.audio = nil
	}
}

// drop removes the callees that match, and remembers their origins.
func (e *EarlyMedia) drop(match func(*callee) bool) {
	if e.followed != nil && match(e.followed) {
		e.unfollow()
	}
	for _, c := range e.callees {
		if match(c) {
			e.remember(c.origin)
		}
	}
	e.callees = slices.DeleteFunc(e.callees, match)
}

func (e *EarlyMedia) remember(o origin) {
	if !slices.Contains(e.gone, o) {
		e.gone = append(e.gone[max(0, len(e.gone)+1-maxGone):], o)
	}
}

// exclude keeps all callees out of the session but its peer. A gateway may use several tags for one stream, so the peer is known
// by the address in its SDP.
func (e *EarlyMedia) exclude() {
	all, peer := slices.Clone(e.gone), e.leg.media.Agreed().Remote
	for _, c := range e.callees {
		all = append(all, c.origin)
	}
	var senders []session.Sender
	for _, o := range all {
		if o.signalled != peer {
			senders = append(senders, session.Sender{Addr: o.signalled}, o.learned)
		}
	}
	e.leg.media.Exclude(senders)
}
