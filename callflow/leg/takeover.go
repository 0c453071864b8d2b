package leg

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// attemptLeap separates the CSeq numbers of two attempts. One sends at most that many requests.
const attemptLeap = 32

// Takeover continues a leg that another node has had, or has tried to take.
type Takeover struct{ leg *Leg }

// Takeover returns the leg's.
func (l *Leg) Takeover() Takeover { return Takeover{l} }

// Resume sends a re-INVITE in the dialog that the endpoint had with another node. host is where its signaling comes from. It may be
// called again after an error. The dialog is tentative: it sends no BYE until Confirm. When ctx ends, the attempt is abandoned.
func (t Takeover) Resume(ctx context.Context, st State, host netip.Addr) error {
	l := t.leg
	if err := t.openMedia(st, host); err != nil {
		return err
	}
	tentative := func(h handler) signaling.DialogHandler { return signaling.Tentative{DialogHandler: h} }
	if err := t.restoreDialog(ctx, st, tentative); err != nil {
		return err
	}
	d := l.Dialog()
	defer context.AfterFunc(ctx, func() { d.Abandon() })()
	l.sdp.limit(d.OfferRoom(ctx))
	err := d.Negotiate(ctx, l.LocalOffer, l.RemoteAnswer)
	if st.Fax != nil && signaling.RefusesMedia(err) { // the fax may have ended since the checkpoint
		l.sdp.fax.forget()
		err = d.Negotiate(ctx, l.LocalOffer, l.RemoteAnswer)
	}
	if err != nil {
		return fmt.Errorf("re-INVITE the caller: %w", err)
	}
	if l.media.Addr() == netip.AddrPortFrom(st.Dialog.Local.Addr(), st.Port) {
		l.media.Latch(st.Source, l.config.Media.Now())
	}
	return nil
}

// Confirm makes the dialog of Resume an ordinary one. It fails if that has ended meanwhile.
func (t Takeover) Confirm() error { return t.leg.Dialog().Confirm() }

// Restore continues the dialog without a re-INVITE, for a leg whose peer sends that.
func (t Takeover) Restore(ctx context.Context, st State, host netip.Addr) error {
	if err := t.openMedia(st, host); err != nil {
		return err
	}
	return t.restoreDialog(ctx, st, func(h handler) signaling.DialogHandler { return h })
}

// Hangup sends a BYE to an endpoint that Resume has not reached, in case that one arrives.
func (t Takeover) Hangup(ctx context.Context, st State, why signaling.Reason) error {
	if err := t.restoreDialog(ctx, st, func(h handler) signaling.DialogHandler { return deaf{h} }); err != nil {
		return err
	}
	return t.leg.Dialog().Hangup(ctx, why)
}

// SkipVersions makes the next offer newer than any that another node may have made.
func (t Takeover) SkipVersions() { t.leg.sdp.skipVersion() }

// ErrNotStored is the result of a Fence that was not sent.
var ErrNotStored = errors.New("the site has not stored its CSeq")

// Fence re-INVITEs the endpoint with a CSeq above floor, if ready returns true. It does not wait, and calls done in turn.
func (t Takeover) Fence(floor uint32, ready func(context.Context) bool, done func(error)) {
	l := t.leg
	l.presence.probe(probeTimeout, func(ctx context.Context) {
		err := ErrNotStored
		if ready(ctx) {
			err = l.Dialog().Reassert(ctx, floor, l.sdp.offerSame, l.RemoteAnswer)
		}
		if err != nil {
			l.app.Log().Info("re-INVITE to keep the call at this node failed", "error", err)
		}
		l.Do(func() { done(err) })
	})
}

// Probe asks the endpoint whether another node has taken its call over, with a CSeq above floor. A silent endpoint that denies it is
// asked whether it would notice. Probe does not wait, and calls done in turn.
func (t Takeover) Probe(floor uint32, timeout time.Duration, done func(error)) {
	l := t.leg
	l.presence.probe(timeout, func(ctx context.Context) {
		err := l.Dialog().CheckRank(ctx, floor)
		if err == nil && l.HasStopped() {
			err = l.Dialog().CheckOrder(ctx)
		}
		l.Do(func() { done(err) })
	})
}

func (t Takeover) restoreDialog(ctx context.Context, st State, as func(handler) signaling.DialogHandler) error {
	l := t.leg
	serial, previous := l.dialogs.next()
	if previous != nil {
		previous.Abandon()
	}
	st.Dialog.Credentials = t.login(st)
	st.Dialog.LocalCSeq += l.dialogs.restored * attemptLeap
	l.dialogs.restored++
	dialog, err := l.config.Restore(ctx, st.Dialog, as(handler{l, serial}))
	l.setDialog(dialog)
	if err == nil && st.OwedACK != 0 {
		return dialog.SendOwedACK(st.OwedACK)
	}
	return err
}

// openMedia opens the session for the first attempt, and resets it for later ones.
func (t Takeover) openMedia(st State, host netip.Addr) error {
	l := t.leg
	peer := Peer{Peer: session.Peer{Host: host}, Internal: st.Dialog.Network == signaling.Internal, Codecs: offeranswer.Codecs(st.Codec)}
	if st.Peer != nil {
		peer.Heard, peer.SSRC, peer.ConsentTimeout = st.Peer.Heard, st.Peer.SSRC, st.Peer.ConsentTimeout
	}
	peer.Local = netip.AddrPortFrom(st.Dialog.Local.Addr(), st.Port)
	if l.media != nil {
		l.useService(peer.Local.Addr())
		l.media.Expect(peer.Peer)
		l.sdp.begin(peer)
	} else if err := l.Open(peer); err != nil {
		return fmt.Errorf("no RTP port is free: %w", err)
	} else if st.Keys != nil {
		if err := t.inherit(st.Keys); err != nil {
			l.app.Log().Warn("call continues with new SRTP keys, which some phones reject", "reason", err)
		}
	}
	if st.Peer == nil {
		l.media.Expect(session.Peer{})
	}
	l.sdp.resume(st, l.media.Secrets())
	l.live.Store(l.media)
	return nil
}

// login returns the credentials of a checkpoint, or nil.
func (t Takeover) login(st State) *signaling.Credentials {
	if st.Login == nil {
		return nil
	}
	credentials, err := t.unsealLogin(st.Login)
	if err != nil {
		t.leg.app.Log().Warn("call continues without the carrier's password, and ends if the carrier asks for it", "reason", err)
	}
	return credentials
}

// resume restores the SDP state from another node's checkpoint.
func (n *negotiation) resume(st State, ours offeranswer.Secrets) {
	n.mu.Lock()
	defer n.mu.Unlock()
	version := max(st.Version, n.local.Version) // the endpoint may have seen an earlier attempt's
	n.local = offeranswer.Local{SessionID: st.Session, Version: version, Refused: offeranswer.RefusedIn(st.Dialog.LocalSDP),
		Numbers: offeranswer.NumbersIn(st.Dialog.LocalSDP), Profile: st.Profile, Secrets: ours}
	n.held, n.twoWay, n.fax.line = st.Held, !st.OneWay, st.Fax
	if st.Fax != nil {
		n.local.Refused = st.Fax.AudioPlace()
	}
}

// skipVersion leaves out the versions that another node may have offered.
func (n *negotiation) skipVersion() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.local.Version, n.local.Sent = n.local.Version+attemptLeap, nil
}

// limit sets the room for further offers, in bytes.
func (n *negotiation) limit(room int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.size.room = max(room, 1)
}

// deaf is a leg that has no media, and will end at once: it agrees to nothing.
type deaf struct{ handler }

var errEnding = errors.New("the call is ending")

func (deaf) Offer([]byte) ([]byte, error) { return nil, errEnding }
func (deaf) LocalOffer() ([]byte, error)  { return nil, errEnding }
func (deaf) RemoteAnswer([]byte) error    { return errEnding }
