package leg

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
)

// State is what another node needs to go on with a leg. It encodes as JSON.
type State struct {
	Dialog  signaling.DialogState `json:"Dialog"`
	Session uint64                `json:"Session"` // id of our session description (RFC 4566 section 5.2)
	Version uint64                `json:"Version"` // of it
	Held    bool                  `json:"Held"`
	Peer    *session.Peer         `json:"Peer,omitempty"` // where its media is; nil in checkpoints of early releases
	Profile offeranswer.Profile   `json:"Profile,omitzero"`
	Codec   string                `json:"Codec,omitempty"` // is offered first, so that a wideband call stays one
	Keys    []byte                `json:"Keys,omitempty"`  // sealed
	Login   []byte                `json:"Login,omitempty"` // Dialog.Credentials, sealed
}

// State is the leg as data.
func (l *Leg) State() State {
	peer, format := l.media.Expected(), l.media.Agreed().Format
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	dialog := l.Dialog().State()
	dialog.LocalSDP = offeranswer.WithoutSecrets(dialog.LocalSDP)
	dialog.LocalContact = "" // another node makes one of its own
	st := State{Dialog: dialog, Session: l.sdp.local.SessionID, Version: l.sdp.local.Version, Held: l.sdp.held, Peer: &peer,
		Profile: l.sdp.local.Profile, Codec: format.Name, Login: l.sdp.sealLogin(dialog.Credentials)}
	if !(signaling.Flow{Network: dialog.Network}).WebSocket() { // a browser comes back with new ones
		st.Keys = l.sdp.sealed()
	}
	return st
}

// Mark changes when another node should know of the leg anew: where the telephone is to be reached, and
// what was agreed on.
type Mark struct {
	target  string
	peer    netip.AddrPort
	version uint64
	ssrc    uint32
	keys    string
}

// Mark is what the leg is like now.
func (l *Leg) Mark() Mark { return l.State().Mark() }

// Mark is that of the state.
func (st State) Mark() Mark {
	m := Mark{target: st.Dialog.RemoteTarget, peer: st.Dialog.Peer, version: st.Version, keys: string(st.Keys) + string(st.Login)}
	if st.Peer != nil && st.Peer.Learned {
		m.ssrc = st.Peer.SSRC
	}
	return m
}

// Resume calls the telephone, in the dialog that it had with another node, from here. host is where its
// signaling comes from. After an error, there may be a dialog all the same, which is to be ended.
func (l *Leg) Resume(ctx context.Context, st State, host netip.Addr) error {
	if err := l.Restore(ctx, st, host); err != nil {
		return err
	}
	l.sdp.limit(l.Dialog().OfferRoom(ctx))
	offer, err := l.LocalOffer()
	if err != nil {
		return err
	}
	answer, err := l.Dialog().Reinvite(ctx, offer)
	if err != nil {
		return fmt.Errorf("re-INVITE the caller: %w", err)
	}
	return l.RemoteAnswer(answer)
}

// Restore is Resume without the re-INVITE, for a leg whose peer sends that.
func (l *Leg) Restore(ctx context.Context, st State, host netip.Addr) error {
	peer := Peer{Peer: session.Peer{Host: host}, Internal: st.Dialog.Network == signaling.Internal, Codec: st.Codec}
	if st.Peer != nil {
		peer.Heard, peer.SSRC, peer.Patience = st.Peer.Heard, st.Peer.SSRC, st.Peer.Patience
	}
	if st.Login != nil {
		var err error
		if st.Dialog.Credentials, err = l.unsealLogin(st.Login); err != nil {
			l.app.Log().Warn("call continues without the carrier's password, and ends if the carrier asks for it", "reason", err)
		}
	}
	if err := l.Open(peer); err != nil { // the telephone is told at least, and does not listen to nothing
		dialog, unknown := l.config.Restore(ctx, st.Dialog, deaf{handler{Leg: l}})
		l.setDialog(dialog)
		return errors.Join(fmt.Errorf("no RTP port is free: %w", err), unknown)
	}
	if st.Peer == nil {
		l.media.Expect(session.Peer{})
	}
	if st.Keys != nil {
		if err := l.inherit(st.Keys); err != nil {
			l.app.Log().Warn("call continues with new SRTP keys, which some phones reject", "reason", err)
		}
	}
	l.sdp.resume(st, l.media.Secrets())
	l.live.Store(l.media)
	dialog, err := l.config.Restore(ctx, st.Dialog, handler{Leg: l})
	l.setDialog(dialog)
	return err
}

// resume goes on with the descriptions of another node.
func (n *negotiation) resume(st State, ours offeranswer.Secrets) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.local = offeranswer.Local{SessionID: st.Session, Version: st.Version, Refused: offeranswer.RefusedIn(st.Dialog.LocalSDP),
		Numbers: offeranswer.NumbersIn(st.Dialog.LocalSDP), Profile: st.Profile, Secrets: ours}
	n.held = st.Held
}

// limit sets the room for further offers, in bytes.
func (n *negotiation) limit(room int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.size.room = max(room, 1)
}

// deaf is a leg that has no media, and will end at once: it agrees to nothing.
type deaf struct{ handler }

var errDeaf = errors.New("the call is ending")

func (deaf) Offer([]byte) ([]byte, error) { return nil, errDeaf }
func (deaf) LocalOffer() ([]byte, error)  { return nil, errDeaf }
func (deaf) RemoteAnswer([]byte) error    { return errDeaf }
