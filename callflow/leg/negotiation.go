package leg

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// negotiation is the state of offer and answer. The dialog and the application both negotiate.
type negotiation struct {
	leg     *Leg
	service atomic.Pointer[netip.Addr] // see Leg.ServiceAddress
	codecs  Codecs
	fax     Fax

	mu      sync.Mutex
	formats []codec.Format    // offered and accepted; nil: all
	local   offeranswer.Local // our latest description
	listed  string            // the formats of the endpoint's latest description, if it may send several
	peer    Peer
	ssrc    uint32
	held    bool
	twoWay  bool // the endpoint has wanted our audio at some time, so that sendonly is a hold
	keys    sealCache
	login   sealCache
	size    offerSize
	home    netip.AddrPort // our advertised RTP address
}

// offerSize keeps offers within a datagram. All of negotiation.formats are still accepted.
type offerSize struct {
	room      int  // in bytes; 0 if there is no limit
	shortened bool // the last offer has left codecs out
	unlimited bool // see Leg.OfferAllCodecs
}

// offer builds an SDP offer that begins with some codecs. The lock is held.
func (n *negotiation) offer(local offeranswer.Local, first offeranswer.Codecs) ([]byte, error) {
	return n.offerFormats(local, n.codecs.ordered(first))
}

func (n *negotiation) offerFormats(local offeranswer.Local, formats []codec.Format) ([]byte, error) {
	video := n.offerVideo(local)
	offer, complete, err := offeranswer.OfferWithin(formats, local, cmp.Or(n.size.room, math.MaxInt)-len(video.Text))
	n.size.shortened, n.local.Sent = !complete, video.Into(offer)
	return n.local.Sent, err
}

// offerSame makes an offer that leaves the audio or the fax as it is.
func (n *negotiation) offerSame() ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.fax.line != nil {
		return n.fax.offerSame(), nil
	}
	local := n.again()
	offer, err := offeranswer.OfferSame(n.leg.media.Agreed().Offered(), local, offeranswer.SendRecv)
	n.local.Sent = n.offerVideo(local).Into(offer)
	return n.local.Sent, err
}

// sendAnswer notes our answer. If nothing has changed, it returns the last description with its version (RFC 4028 section 7.4).
func (n *negotiation) sendAnswer(answer []byte) []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	if offeranswer.Unchanged(answer, n.local.Sent) {
		n.local.Version = offeranswer.VersionOf(n.local.Sent)
	} else {
		n.local.Sent = answer
	}
	if n.listed != "" { // it may give a type of our earlier offer another meaning
		n.local.Numbers = offeranswer.NumbersIn(answer).And(n.local.Numbers)
	}
	return n.local.Sent
}

// await lets the session run without audio, until our offer has its answer.
func (n *negotiation) await() error {
	local, formats := n.current()
	return n.leg.media.Apply(offeranswer.Unanswered(formats, local), n.leg.config.Media.Now())
}

// begin is called before the first offer.
func (n *negotiation) begin(p Peer) {
	l := n.leg
	n.mu.Lock()
	defer n.mu.Unlock()
	n.peer, n.ssrc = p, l.media.SSRC()
	n.home = n.meet(netip.Addr{})
	n.local.Secrets = l.media.Secrets()
}

// offered returns the formats that are offered and accepted. The lock is held.
func (n *negotiation) offered() []codec.Format {
	if n.formats != nil {
		return n.formats
	}
	formats := n.leg.config.Registry.Formats() // a copy for each call would be a tenth of its memory
	if n.peer.Node {
		formats = slices.Insert(formats, 0, codec.Linear().Format) // it is an internal leg, or may relay one
	}
	return formats
}

// next is a new version of our description. The lock is held.
func (n *negotiation) next(addr netip.AddrPort) offeranswer.Local {
	if n.local.SessionID == 0 {
		n.local.SessionID = rand.Uint64() >> 2 // fits the signed 64 bits that some peers read it into
	}
	n.local.Version++
	n.local.Addr, n.local.SSRC = addr, n.ssrc
	return n.local
}

// again returns a new version of the previous description. The lock is held.
func (n *negotiation) again() offeranswer.Local { return n.next(n.home) }

// OnHold reports whether the endpoint holds the call.
func (l *Leg) OnHold() bool {
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	return l.sdp.held
}

// hold records whether the negotiated media puts the call on hold, and reports whether that has changed. A stream that was one-way from
// the endpoint from its start is an announcement, not a hold.
func (n *negotiation) hold(m offeranswer.Media) (held, changed bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.peer.Internal { // see Leg.SetHeld
		return false, false
	}
	n.twoWay = n.twoWay || !m.PeerOnHold
	held = m.PeerOnHold && (n.twoWay || m.Direction != offeranswer.RecvOnly)
	changed, n.held = held != n.held && !n.peer.Node, held
	return held, changed
}

// heed has later descriptions keep the dialog's payload types, name the streams that were refused, and be encrypted in the same way.
func (n *negotiation) heed(description []byte, agreed offeranswer.Media) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listed = ""
	if agreed.Inbound != nil { // the endpoint's types may not be ours
		n.listed = offeranswer.Listed(description)
		n.local.Numbers = n.local.Numbers.And(offeranswer.NumbersIn(n.local.Sent))
	}
	n.local.Numbers, n.local.Refused = n.local.Numbers.And(offeranswer.NumbersIn(description)), agreed.Refused
	n.local.Profile = agreed.Profile
}

// Offer answers a re-INVITE or UPDATE, and puts what is agreed into force.
func (l *Leg) Offer(offer []byte) ([]byte, error) {
	if fax, found := offeranswer.ReadFax(offer); found && l.media != nil {
		return l.sdp.fax.answer(offer, fax)
	}
	return l.sdp.answer(offer, 0)
}

// answer answers any offer. Only a new call has a timeout to wait for a port.
func (n *negotiation) answer(offer []byte, timeout time.Duration) ([]byte, error) {
	if n.leg.media == nil {
		return n.silent()
	}
	n.mu.Lock()
	local, formats := n.again(), n.offered()
	repeats := n.listed != "" && n.listed == offeranswer.Listed(offer)
	codecs := offeranswer.CodecsIn(offer, formats)
	keeps := repeats || n.codecs.keeps(codecs)
	n.mu.Unlock()
	before := n.leg.media.Agreed()
	if keeps { // a refresh or a hold keeps the codec in use
		other := func(f codec.Format) bool {
			return f.Name != before.Format.Name || f.ClockRate != before.Format.ClockRate
		}
		formats = slices.DeleteFunc(slices.Clone(formats), other)
	}
	answer, agreed, err := offeranswer.Answer(offer, formats, local)
	if err != nil {
		return nil, err
	}
	if agreed.Profile.Keying == offeranswer.Plain && local.Profile.Keying != offeranswer.Plain && n.requiresSRTP() {
		return nil, fmt.Errorf("%w: this call requires SRTP", offeranswer.ErrNoCommonMedia)
	}
	// The endpoint's address is known now, and another local address may suit it better.
	at, err := n.answerAt(agreed, timeout)
	if err != nil {
		return nil, err
	}
	if at != local.Addr {
		local.Addr = at
		if answer, agreed, err = offeranswer.Answer(offer, formats, local); err != nil {
			return nil, err
		}
	}
	if repeats {
		agreed = agreed.Continuing(before)
	}
	if err := n.apply(agreed, offer, codecs); err != nil {
		return nil, err
	}
	return n.sendAnswer(n.answerVideo(offer, answer)), nil
}

// apply applies the negotiated media, and notifies the application. The lock must not be held, because the application may need it to
// drain its event queue first. A dialog has one pending offer at a time, so notifications stay in order. offered is empty unless theirs
// is an offer of audio.
func (n *negotiation) apply(m offeranswer.Media, theirs []byte, offered offeranswer.Codecs) error {
	l, before := n.leg, n.codecs.inUse()
	if err := l.media.Apply(m, l.config.Media.Now()); err != nil {
		return err
	}
	n.heed(theirs, m)
	n.codecs.applied(theirs, offered, before)
	defer n.fax.applied(m, theirs)
	l.app.Agreed()
	if held, changed := n.hold(m); changed {
		l.media.SetHeld(held) // the turn may be busy for seconds
		l.Do(func() { l.app.Held(held) })
	}
	return nil
}

// silent describes a leg that was not opened: the other end is a node that mixes its caller itself.
func (n *negotiation) silent() ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return offeranswer.Silent(n.next(netip.AddrPort{}))
}

// LocalOffer makes our offer for an INVITE without one. It begins with the codec in use.
func (l *Leg) LocalOffer() ([]byte, error) {
	if l.media == nil {
		return l.sdp.silent()
	}
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	if l.sdp.fax.line != nil {
		return l.sdp.fax.offerSame(), nil
	}
	return l.sdp.offer(l.sdp.again(), cmp.Or(l.sdp.codecs.inUse(), l.sdp.peer.Codecs))
}

// RemoteAnswer reads the answer to an offer of ours.
func (l *Leg) RemoteAnswer(answer []byte) error {
	if l.media == nil {
		return nil
	}
	faxes, err := l.sdp.fax.continues(answer)
	if faxes {
		return err
	}
	agreed, err := l.sdp.readAnswer(answer)
	if err != nil {
		return err
	}
	if err := l.sdp.apply(agreed, answer, ""); err != nil {
		return err
	}
	l.sdp.videoAnswered(answer)
	return nil
}

// readAnswer does not put the answer into force.
func (n *negotiation) readAnswer(answer []byte) (offeranswer.Media, error) {
	local, formats := n.current()
	agreed, err := local.ReadAnswer(answer, formats, offeranswer.SendRecv)
	if err != nil {
		return agreed, fmt.Errorf("read the SDP answer: %w", err)
	}
	return agreed, nil
}

// current returns our latest description, and the formats that are accepted.
func (n *negotiation) current() (offeranswer.Local, []codec.Format) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.local, n.offered()
}

// RecordKey passes a phone's Record key to the application, outside its turn.
func (l *Leg) RecordKey(on bool) (status int) {
	if app, takes := l.app.(signaling.RecordKeyHandler); takes {
		return app.RecordKey(on)
	}
	return 403
}

// Info handles a SIP INFO with a digit, a browser's request or a key frame request.
func (l *Leg) Info(contentType string, body []byte) int {
	if app, takes := l.app.(PageInfoHandler); takes && contentType == pageInfoType {
		l.Do(func() { app.Wished(string(body)) })
		return 200
	}
	if v := l.sdp.video(false); v != nil && strings.HasPrefix(strings.ToLower(contentType), MediaControlType) {
		v.MediaControl(body)
		return 200
	}
	info, err := dtmf.ParseInfo(contentType, body)
	if err != nil {
		return 415
	}
	l.Do(func() { l.audio.takeInfo(info) })
	return 200
}
