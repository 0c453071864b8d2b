package leg

import (
	"net/netip"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// State is a leg's checkpoint for failover. It encodes as JSON.
type State struct {
	Dialog  signaling.DialogState `json:"Dialog"`
	Session uint64                `json:"Session"` // id of our session description (RFC 4566 section 5.2)
	Version uint64                `json:"Version"` // of that description
	Held    bool                  `json:"Held"`
	OneWay  bool                  `json:"OneWay,omitempty"` // the endpoint has never wanted our audio
	Peer    *session.Peer         `json:"Peer,omitempty"`   // its media address; nil in checkpoints of early releases
	Profile offeranswer.Profile   `json:"Profile,omitzero"`
	Codec   string                `json:"Codec,omitempty"` // is offered first, so that a wideband call stays one
	Keys    []byte                `json:"Keys,omitempty"`  // sealed
	Login   []byte                `json:"Login,omitempty"` // Dialog.Credentials, sealed
	// Port and Source are set for a leg at a service address: our RTP port, and where its RTP comes from.
	Port   uint16         `json:"Port,omitzero"`
	Source netip.AddrPort `json:"Source,omitzero"`
	// Answering is the caller's INVITE, if the checkpoint was made before the ACK. The node may have failed before it sent the 200.
	Answering *signaling.PendingInvite `json:"Answering,omitempty"`
	// OwedACK is the CSeq of our INVITE, if the checkpoint was made before its ACK.
	OwedACK uint32 `json:"OwedACK,omitzero"`
	// Fax is set while T.38 has replaced the audio.
	Fax *offeranswer.FaxLine `json:"Fax,omitempty"`
}

// State returns the leg's checkpoint.
func (l *Leg) State() State { return l.StateIn(l.Dialog()) }

// StateIn returns a leg's checkpoint with a dialog that it may not have yet.
func (l *Leg) StateIn(d *signaling.Dialog) State {
	peer, format := l.media.Expected(), l.media.Agreed().Format
	l.sdp.mu.Lock()
	defer l.sdp.mu.Unlock()
	dialog := d.State()
	dialog.LocalSDP = offeranswer.WithoutSecrets(dialog.LocalSDP)
	dialog.LocalContact = "" // the next node uses its own
	st := State{Dialog: dialog, Session: l.sdp.local.SessionID, Version: l.sdp.local.Version, Held: l.sdp.held, Peer: &peer,
		OneWay: !l.sdp.twoWay && !l.sdp.peer.Internal, Profile: l.sdp.local.Profile, Codec: format.Name,
		Login: l.sdp.sealLogin(dialog.Credentials), Fax: l.sdp.fax.line, OwedACK: d.OwedACK()}
	if !(signaling.Flow{Network: dialog.Network}).WebSocket() { // a browser reconnects with new keys
		st.Keys = l.sdp.sealed()
	}
	if l.ServiceAddress().IsValid() {
		st.Port, st.Source = l.media.Addr().Port(), l.media.Source()
	}
	return st
}

// Mark changes when the leg needs a new checkpoint, because the endpoint's address or the negotiated media has changed.
type Mark struct {
	target  string
	peer    netip.AddrPort
	source  netip.AddrPort
	version uint64
	ssrc    uint32
	keys    string
}

// Mark returns the leg's current Mark.
func (l *Leg) Mark() Mark { return l.State().Mark() }

// Mark returns the state's Mark.
func (st State) Mark() Mark {
	m := Mark{target: st.Dialog.RemoteTarget, peer: st.Dialog.Peer, source: st.Source, version: st.Version,
		keys: string(st.Keys) + string(st.Login)}
	if st.Peer != nil && st.Peer.Learned {
		m.ssrc = st.Peer.SSRC
	}
	return m
}
