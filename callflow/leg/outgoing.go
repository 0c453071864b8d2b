package leg

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Dial places a call, and returns when it is answered. The leg adds the offer, with the named codecs or, by default, all that fit into the
// INVITE. It can dial again after an error.
func (l *Leg) Dial(ctx context.Context, r signaling.DialRequest, codecs []string) error {
	if r.Flow != nil && r.Flow.Internal() {
		l.sdp.internal()
	}
	r.Opened = func(f signaling.Flow) { l.useService(f.Local.Addr()) }
	r.MakeOffer = func(server netip.Addr, room int) ([]byte, error) { return l.sdp.firstOffer(server, codecs, room) }
	serial, _ := l.dialogs.next()
	l.hungUp.Store(false)
	l.HangupCause.Store(0)
	r.Early = l.Early()
	defer l.Early().end()
	dialog, answer, err := l.Dialer(ctx, r, handler{l, serial})
	if err != nil {
		return err
	}
	l.setDialog(dialog)
	if err := l.Early().answered(dialog.State(), answer); err != nil {
		l.Hangup(200, ErrUnusableAnswer.Error())
		return err
	}
	l.live.Store(l.media)
	return nil
}

// OfferAllCodecs has further calls offer all codecs, however large their INVITEs get. It reports whether the last one left any out.
func (l *Leg) OfferAllCodecs() (more bool) {
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	more = l.sdp.size.shortened
	l.sdp.size = offerSize{unlimited: true}
	return more
}

// Encrypt sets the media profile of the next outbound offer.
func (l *Leg) Encrypt(p offeranswer.Profile) {
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	l.sdp.local.Profile, l.sdp.local.Secrets = p, l.media.Secrets()
}

// requiresSRTP reports whether encryption, once offered, is a condition of the call. Registered phones may choose.
func (n *negotiation) requiresSRTP() bool {
	d := n.leg.Dialog()
	if d == nil { // the call that we place still rings
		return true
	}
	st := d.State()
	return st.Initiator && !st.Registered
}

// firstOffer makes the offer for a peer that is called.
func (n *negotiation) firstOffer(peer netip.Addr, codecs []string, room int) ([]byte, error) {
	l := n.leg
	if err := l.media.MatchFamily(peer); err != nil {
		return nil, fmt.Errorf("offer audio to %s: %w", peer, err)
	}
	l.media.Expect(session.Peer{Host: peer, ConsentTimeout: UnheardTime}) // early media may come from there
	formats := slices.DeleteFunc(l.config.Registry.Formats(), func(f codec.Format) bool {
		return len(codecs) > 0 && !slices.ContainsFunc(codecs, func(name string) bool { return strings.EqualFold(name, f.Name) })
	})
	if len(formats) == 0 {
		return nil, fmt.Errorf("this node has none of the codecs %s", strings.Join(codecs, ", "))
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.peer.Internal {
		formats = nil
	}
	n.formats, n.local, n.peer.Host = formats, offeranswer.Local{Secrets: n.local.Secrets, Profile: n.local.Profile}, peer
	n.home = n.meet(netip.Addr{})
	n.size.room = max(room, 1)
	if len(codecs) > 0 || n.size.unlimited {
		n.size.room = 0
	}
	return n.offer(n.next(n.home), n.peer.Codecs)
}
