package callflow

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// The refusal of a first or later offer tells the phone's administrator what to change.
func TestRefusedOffersSayWhy(t *testing.T) {
	t.Parallel()
	p := newPair(t, 1000)
	h := p.handset(1, 0)
	good, err := h.LocalOffer()
	p.must(err)
	unknown := strings.ReplaceAll(strings.ReplaceAll(string(good), "PCMU/8000", "EVRC/8000"), " 0\r\n", " 96\r\n")
	unknown = strings.ReplaceAll(unknown, "rtpmap:0 ", "rtpmap:96 ")
	broken := strings.ReplaceAll(string(good), "IP4 127.0.0.1", "IP4 127.0.0.999")
	refusedWith := func(err error, status int, words ...string) {
		t.Helper()
		var refused *signaling.StatusError
		if !errors.As(err, &refused) || refused.Status != status {
			t.Fatalf("the offer got %v, not %d", err, status)
		}
		for _, word := range words {
			if !strings.Contains(refused.Warning, word) {
				t.Errorf("the warning of a %d is %s, without %q", status, refused.Warning, word)
			}
		}
	}
	invite := func(offer string) error {
		_, _, err := h.sip.Dial(t.Context(), signaling.DialRequest{Target: "sip:" + testNumber + "@" + h.nodes["a"].sip.Addrs()[0].Addr.String(),
			From: signaling.Party{User: "caller1"}, Offer: []byte(offer)}, h)
		return err
	}
	refusedWith(invite(unknown), 488, "305 ", "EVRC", "PCMU")
	refusedWith(invite(broken), 400, "399 ", "127.0.0.999")
	h.call(t.Context(), 1, "a")
	_, err = h.dialog.Reinvite(t.Context(), []byte(unknown))
	refusedWith(err, 488, "305 ", "EVRC")
	p.must(h.dialog.Hangup(t.Context(), signaling.Reason{}))
}
