package leg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// ErrUnusableAnswer means that the endpoint has accepted the call with an SDP answer that we cannot use.
var ErrUnusableAnswer = errors.New("the SDP answer is unusable")

// Describe returns our SDP for an inbound call: the answer, or an offer if the INVITE had none.
func (l *Leg) Describe(in *signaling.Invite) ([]byte, error) {
	l.sdp.mu.Lock()
	local := &l.sdp.local
	local.Opportunistic = in.Flow().Encrypted()
	if local.Opportunistic && in.Offer() == nil && !in.Flow().WebSocket() && local.Profile.Keying == offeranswer.Plain {
		local.Profile = offeranswer.OptionalSDES
	}
	l.sdp.mu.Unlock()
	if offer := in.Offer(); offer != nil {
		return l.sdp.answer(offer, portTimeout)
	}
	return l.LocalOffer()
}

// Answer answers the call.
func (l *Leg) Answer(ctx context.Context, in *signaling.Invite, description []byte) error {
	dialog, late, err := in.Accept(ctx, description, handler{Leg: l})
	if err != nil {
		return err
	}
	l.setDialog(dialog)
	if in.Offer() == nil {
		if err := l.RemoteAnswer(late); err != nil {
			return fmt.Errorf("%w: %w", ErrUnusableAnswer, err)
		}
	}
	l.live.Store(l.media)
	return nil
}

// Progress begins the media of a call that is answered later, by PickUp. Without an offer, nothing is heard until then.
func (l *Leg) Progress(in *signaling.Invite, description []byte) error {
	if in.Offer() == nil {
		if err := l.sdp.await(); err != nil {
			return err
		}
	}
	dialog, err := in.Progress(description, handler{Leg: l})
	if err != nil {
		return err
	}
	l.setDialog(dialog)
	l.live.Store(l.media)
	return nil
}

// PickUp answers a call that Progress has begun. Many gateways send nothing before that, so the media timeout counts from now.
func (l *Leg) PickUp() error {
	now := l.config.Clock.Now()
	l.presence.known, l.presence.pickedUp = now, now
	return l.Dialog().Answer()
}

// Explain converts a negotiation error to a SIP response. Internal errors are only logged.
func (l *Leg) Explain(err error) *signaling.StatusError {
	status, warning := 488, signaling.Warning(signaling.WarnOther, "the media cannot be set up")
	switch {
	case errors.Is(err, offeranswer.ErrMalformed):
		status, warning = 400, signaling.Warning(signaling.WarnOther, err.Error())
	case errors.Is(err, offeranswer.ErrNoCommonMedia):
		warning = signaling.Warning(signaling.WarnFormat, err.Error()+"; taken are "+l.codecNames())
	}
	return &signaling.StatusError{Status: status, Warning: warning.Value}
}

// codecNames lists the codecs that this node accepts.
func (l *Leg) codecNames() string {
	var names []string
	for _, f := range l.config.Registry.Formats() {
		if !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// Agreement describes the negotiated media.
func (l *Leg) Agreement() string {
	m := l.media.Agreed()
	if m.Profile.ICE { // the address is not known yet
		return fmt.Sprintf("%s, %s", m.Format.Name, m.Profile)
	}
	return fmt.Sprintf("%s, %s to %s", m.Format.Name, m.Profile, m.Remote)
}
