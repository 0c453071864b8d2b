package leg

import (
	"bytes"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// acceptsFax is a FaxPeer that counts the offers.
type acceptsFax struct{ offers int }

func (*acceptsFax) RelayFax([]byte) {}
func (*acceptsFax) Renegotiated()   {}

func (a *acceptsFax) AnswerFax(offer offeranswer.T38) (offeranswer.T38, error) {
	a.offers++
	return offer, nil
}

func TestFaxStaysUntilAudioIsOffered(t *testing.T) {
	const head, audio, image = "v=0\r\nc=IN IP4 127.0.0.1\r\n", "m=audio 4000 RTP/AVP 0\r\n", "m=image 4002 udptl t38\r\n"
	l, _ := open(t, from("127.0.0.1"))
	peer := new(acceptsFax)
	l.Fax().Connect(peer)
	offer := func(streams string, faxes bool) []byte {
		t.Helper()
		answer, err := l.Offer([]byte(head + streams))
		if _, found := offeranswer.ReadFax(answer); err != nil || found != faxes || l.Fax().Active() != faxes {
			t.Fatalf("%v: %s", err, answer)
		}
		return answer
	}
	offer(audio, false)
	offer(audio+"a=sendonly\r\n"+image, false) // a hold by an endpoint that always lists T.38
	offer(audio+image, false)
	first, refresh := offer(image, true), offer(image, true)
	ours, err := l.LocalOffer()
	err = errors.Join(err, l.RemoteAnswer([]byte(head+image)))
	if err != nil || !bytes.Equal(first, refresh) || !offeranswer.Unchanged(first, ours) || !l.Fax().Active() || peer.offers != 1 {
		t.Errorf("%v, after %d offers:\n%s\n%s\n%s", err, peer.offers, first, refresh, ours)
	}
	offer(audio, false)
}
