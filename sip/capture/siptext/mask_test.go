package siptext

import (
	"regexp"
	"strings"
	"testing"
)

const invite = "INVITE sip:room@example.com SIP/2.0\r\n"

// In these messages, exactly what stands in «» is masked.
var marked = []string{
	invite + `Authorization: Digest username="bob", nonce="abc", response="«0123abcd»", algorithm=MD5` + "\r\nTo: <sip:b@c>\r\n",
	invite + "proxy-authorization :digest username=\"bob\",\r\n\tRESPONSE = «0123»,nc=1\r\n",
	invite + "Authorization: Bearer «ey.J0»\r\nAuthorization: «bare»\r\nX-Whatever: Bearer «abc»\r\n",
	invite + "Conclave-Handover: «ey»\r\n «J0»\r\nConclave-Link: «a»\r\nconclave-code:«1»\r\nConclave-Seat: «b»\r\n",
	invite + "Conclave-Call-Link: «a»\r\nX-Api-Key: «b»\r\nX-Auth-Token: «c»\r\nX-PIN: «1»\r\nX-Account: 1234\r\n",
	invite + "Contact: <sip:a@b;PN-PRID=«a:voip&b:remote»;pn-provider=apns>\r\nm: <sip:a@b>;pn-tok=\"«c»\"\r\n",
	invite + "Accept: application/conclave-wish\r\n\r\nm=audio 4000\r\na=crypto:1 AES inline:«a|2^20;inline:b»\r\na=ice-pwd:«c»\r\n",
	invite + "To: <sip:+4989123456,,«1234%23»@b>\r\nFrom: <sip:bob:«secret»@b:5060>\r\nRefer-To: <tel:+4989123;postd=«pp12»>\r\n",
	invite + "To: <sip:089123%2C%2C«12»@b>\r\nFrom: <sip:089123;phone-context=+49@b>\r\nRoute: <sip:[::1]:5060;lr>\r\n",
	invite + "Call-Info: <https://bob:«secret»@b/a>, <https://b:443/a@c>\r\n",
	"INVITE sip:089123p«12»@b;pin=«4711» SIP/2.0\r\n\r\n",
	"SIP/2.0 200 OK\r\nAuthentication-Info: rspauth=\"«01»\"\r\nWWW-Authenticate: Digest nonce=\"a\"\r\n\r\n",
	"INFO sip:b@c SIP/2.0\r\nCSeq: 12 INFO\r\n\r\nSignal=«7»\r\nDuration=«160»\r\n",
	"\r\nINFO sip:b@c SIP/2.0\nCSeq: 12 INFO\n\nSignal=«#»",
	"INFO sip:b@c SIP/2.0\r\nContent-Type: audio/telephone-event\r\n\r\n«\x07\x0a\x05\x00»",
	"INFO sip:b@c SIP/2.0\r\nc: application/conclave-scene+json\r\n\r\n«{\"text\":\"Grüße\"}»",
	"INFO sip:b@c SIP/2.0\r\nContent-Type: application/conclave-wish\r\n\r\n«chat hello»",
	"MESSAGE sip:b@c SIP/2.0\r\nContent-Type: text/plain\r\n\r\n«the PIN is 1234»",
}

var unmark = strings.NewReplacer("«", "", "»", "").Replace

func TestMasked(t *testing.T) {
	secret := regexp.MustCompile(`«[^»]*»`)
	for _, text := range marked {
		want := secret.ReplaceAllStringFunc(text, func(s string) string { return strings.Repeat("x", len(unmark(s))) })
		if got := string(Masked([]byte(unmark(text)))); got != want {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

func FuzzMasked(f *testing.F) {
	for _, text := range marked {
		f.Add(unmark(text))
	}
	f.Fuzz(func(t *testing.T, text string) {
		message := []byte(text)
		if got := Masked(message); len(got) != len(text) || string(message) != text {
			t.Errorf("the copy is %q, and the original %q", got, message)
		}
	})
}
