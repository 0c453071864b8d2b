package leg

import (
	"context"
	"net/netip"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Replace answers an INVITE by which the endpoint continues its call. The application notices nothing. Once the offer is accepted,
// dismiss gets the dialog that the leg had, if any, and must end it; until then an error leaves the call as it was.
func (l *Leg) Replace(ctx context.Context, in *signaling.Invite, dismiss func(*signaling.Dialog)) error {
	restore := l.sdp.restart(in.Source().Addr())
	description, err := l.Describe(in)
	if err != nil {
		restore()
		return err
	}
	serial, old := l.dialogs.next()
	if old != nil {
		dismiss(old)
	}
	dialog, late, err := in.Accept(ctx, description, handler{l, serial})
	if err != nil {
		return err
	}
	l.setDialog(dialog)
	l.live.Store(l.media)
	if in.Offer() == nil {
		return l.RemoteAnswer(late)
	}
	return nil
}

// Dismiss sends the BYE in a dialog that another has replaced (RFC 3891 section 3). It is over whatever the response is.
func Dismiss(d *signaling.Dialog) {
	ctx, cancel := context.WithTimeout(context.Background(), byeTimeout)
	defer cancel()
	_ = d.Hangup(ctx, signaling.Reason{})
}

// restart begins another SDP session with the endpoint at a host. restore returns to the previous one.
func (n *negotiation) restart(host netip.Addr) (restore func()) {
	media := n.leg.media
	n.mu.Lock()
	defer n.mu.Unlock()
	expected, local, peer, home := media.Expected(), n.local, n.peer, n.home
	media.Expect(session.Peer{Host: host, ConsentTimeout: expected.ConsentTimeout})
	n.local, n.peer.Host = offeranswer.Local{Secrets: media.Secrets(), Profile: local.Profile}, host
	n.home = n.meet(netip.Addr{})
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		media.Expect(expected)
		n.local, n.peer, n.home = local, peer, home
	}
}

// pageInfoType is that of an INFO by which a browser asks for something in a word.
const pageInfoType = "application/conclave-wish"

// PageInfoHandler is an Application that takes such words.
type PageInfoHandler interface{ Wished(what string) }
