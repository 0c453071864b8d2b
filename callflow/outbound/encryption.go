package outbound

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/video/phonevideo"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// errLeavesTLS refuses the redirect of an encrypted call.
var errLeavesTLS = errors.New("the call uses TLS, and this contact does not")

var (
	plainRTP = offeranswer.Profile{}
	sdes     = offeranswer.Profile{Keying: offeranswer.SDES}
	dtls     = offeranswer.Profile{Keying: offeranswer.DTLS}
)

// usesTLS reports whether a URI is a SIPS URI, or has transport=tls.
func usesTLS(uri string) bool {
	c, _ := signaling.ReadContact(uri) // an unreadable URI cannot be called
	return c.Transport == "tls"
}

// hostProfiles are the media profiles for a URI. TLS requires SRTP, unless the URI that was configured, before any redirect, has the
// parameter srtp=off.
func hostProfiles(configured, uri string) []offeranswer.Profile {
	if !usesTLS(uri) || slices.Contains(strings.Split(strings.ToLower(configured), ";")[1:], "srtp=off") {
		return []offeranswer.Profile{plainRTP}
	}
	return []offeranswer.Profile{sdes, dtls}
}

// phoneProfiles are the media profiles for a registered phone, whose REGISTER does not say which it accepts.
func phoneProfiles(flow signaling.Flow) []offeranswer.Profile {
	switch {
	case flow.WebSocket():
		return []offeranswer.Profile{{Keying: offeranswer.DTLS, Transport: "UDP/TLS/RTP/SAVPF", ICE: true, Mid: "0", Bundle: true}}
	case flow.Encrypted():
		return []offeranswer.Profile{sdes, dtls, plainRTP}
	}
	return []offeranswer.Profile{plainRTP, sdes, dtls}
}

// offerProfiles dials with one media profile after the other, as long as the callee refuses the offer. If codecs were left out
// to fit into a datagram, it then begins again with all of them, and at last without video.
func (a *attempt) offerProfiles(ctx context.Context, r signaling.DialRequest, profiles []offeranswer.Profile) (err error) {
	for _, p := range profiles {
		a.call.Leg.Encrypt(p)
		if err = a.call.Leg.Dial(ctx, r, nil); !signaling.RefusesMedia(err) {
			return err
		}
	}
	if a.call.Leg.OfferAllCodecs() || phonevideo.Withdraw(a.call) {
		return a.offerProfiles(ctx, r, profiles)
	}
	if refused, is := errors.AsType[*signaling.StatusError](err); is && slices.Contains(profiles, sdes) && !slices.Contains(profiles, plainRTP) {
		refused.Reason += " (SRTP was offered; for TLS with plain RTP, add ;srtp=off to the URI)"
	}
	return err
}
