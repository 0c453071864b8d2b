package offeranswer

import (
	"bytes"
	"encoding/base64"
	"errors"
	"strings"
	"testing"

	"github.com/pion/sdp/v3"
)

// fixed are secrets that a test can name.
type fixed struct{}

func (fixed) Master(suite string) []byte {
	s, _ := SuiteNamed(suite)
	return bytes.Repeat([]byte{0}, s.Key+s.Salt)
}
func (fixed) Fingerprint() string         { return "sha-256 0A:0B" }
func (fixed) ICE(Credentials) Credentials { return Credentials{"ours", "password"} }

var (
	master   = strings.Repeat("k", 30)
	inline   = "inline:" + base64.StdEncoding.EncodeToString([]byte(master))
	sha1Tag  = "AES_CM_128_HMAC_SHA1_80"
	secured  = Local{Addr: local.Addr, SessionID: 7, Version: 1, Secrets: fixed{}}
	browsers = offer("a=group:BUNDLE 0 1", "m=audio 9 UDP/TLS/RTP/SAVPF 111 0", "c=IN IP4 0.0.0.0", "a=ice-ufrag:abcd", "a=ice-pwd:secret", "a=fingerprint:sha-256 AA:BB",
		"a=setup:actpass", "a=mid:0", "a=rtcp-mux", "a=rtpmap:111 opus/48000/2", "m=video 9 UDP/TLS/RTP/SAVPF 96", "a=mid:1")
)

func TestEncryptedOffers(t *testing.T) {
	sdes := Profile{Keying: SDES, Transport: "RTP/SAVP", Suite: sha1Tag, Tag: 2}
	for name, c := range map[string]struct {
		offer         []byte
		opportunistic bool
		profile       Profile
		keys          Keys
		lines         []string
	}{
		"the first suite that is known": {offer: offer("m=audio 4000 RTP/SAVP 0", "a=crypto:1 F8_128_HMAC_SHA1_80 "+inline, "a=crypto:2 "+sha1Tag+" "+inline+"|2^31"),
			profile: sdes, keys: Keys{Master: master}, lines: []string{"m=audio 20000 RTP/SAVP 0", "a=crypto:2 " + sha1Tag + " inline:" + strings.Repeat("A", 40)}},
		"not one without encryption": {offer: offer("m=audio 4000 RTP/SAVP 0", "a=crypto:1 "+sha1Tag+" "+inline+" UNENCRYPTED_SRTP", "a=crypto:2 "+sha1Tag+" "+inline+"|2^20|258:4 WSH=64"),
			profile: sdes, keys: Keys{Master: master, MKI: "\x00\x00\x01\x02"}},
		"a long MKI": {offer: offer("m=audio 4000 RTP/SAVP 0", "a=crypto:2 "+sha1Tag+" "+inline+"|2^20|258:32"),
			profile: sdes, keys: Keys{Master: master, MKI: strings.Repeat("\x00", 30) + "\x01\x02"}},
		"keys that anybody has read are left": {offer: offer("m=audio 4000 RTP/AVP 0", "a=crypto:1 "+sha1Tag+" "+inline)},
		"and taken if nobody has": {offer: offer("m=audio 4000 RTP/AVP 0", "a=crypto:1 "+sha1Tag+" "+inline), opportunistic: true,
			profile: Profile{Keying: SDES, Transport: "RTP/AVP", Suite: sha1Tag, Tag: 1}, keys: Keys{Master: master}},
		"a browser": {offer: browsers, profile: Profile{Keying: DTLS, Transport: "UDP/TLS/RTP/SAVPF", ICE: true, Mid: "0", Bundle: true},
			keys: Keys{Fingerprint: "sha-256 aa:bb", ICE: Credentials{"abcd", "secret"}},
			lines: []string{"a=ice-lite", "a=group:BUNDLE 0", "a=mid:0", "a=setup:passive", "a=fingerprint:sha-256 0A:0B", "a=ice-ufrag:ours", "a=sendrecv",
				"a=candidate:1 1 udp 2130706431 192.0.2.10 20000 typ host", "m=video 0 UDP/TLS/RTP/SAVPF 96\r\na=mid:1"}},
		"a gateway that waits, and makes no checks": {offer: offer("a=ice-lite", "a=fingerprint:SHA-256 AA:BB", "m=audio 4000 UDP/TLS/RTP/SAVP 0", "a=setup:passive", "a=rtcp-mux", "a=ice-ufrag:abcd", "a=ice-pwd:secret"),
			profile: Profile{Keying: DTLS, Transport: "UDP/TLS/RTP/SAVP", Client: true}, keys: Keys{Fingerprint: "sha-256 aa:bb"}, lines: []string{"a=setup:active"}},
	} {
		t.Run(name, func(t *testing.T) {
			l := secured
			l.Opportunistic = c.opportunistic
			answer, m, err := Answer(c.offer, ours, l)
			if err != nil || m.Profile != c.profile || m.Keys != c.keys || m.PeerOnHold {
				t.Fatalf("%#v, %#v, %v", m.Profile, m.Keys, err)
			}
			if err := new(sdp.SessionDescription).Unmarshal(answer); err != nil {
				t.Errorf("%v:\n%s", err, answer)
			}
			for _, line := range c.lines {
				if !strings.Contains(string(answer), "\r\n"+line+"\r\n") {
					t.Errorf("no %q in\n%s", line, answer)
				}
			}
			if kept := string(WithoutSecrets(answer)); strings.Contains(kept, "inline") || strings.Contains(kept, "password") || RefusedIn([]byte(kept)) != m.Refused {
				t.Errorf("what is kept:\n%s", kept)
			}
		})
	}
}

func TestEncryptedOffersThatAreRefused(t *testing.T) {
	for name, text := range map[string][]byte{
		"no key":         offer("m=audio 4000 RTP/SAVP 0"),
		"a short key":    offer("m=audio 4000 RTP/SAVP 0", "a=crypto:1 "+sha1Tag+" inline:AAAA"),
		"two keys":       offer("m=audio 4000 RTP/SAVP 0", "a=crypto:1 "+sha1Tag+" "+inline+"|1:4;"+inline+"|2:4"),
		"a hash of 1995": offer("m=audio 4000 UDP/TLS/RTP/SAVP 0", "a=fingerprint:sha-1 AA:BB"),
	} {
		if _, _, err := Answer(text, ours, secured); !errors.Is(err, ErrNoCommonMedia) || !strings.Contains(err.Error(), "a=crypto") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, _, err := Answer(browsers, ours, local); !errors.Is(err, ErrNoCommonMedia) {
		t.Errorf("without secrets: %v", err)
	}
}

// An encrypted offer is never negotiated down to plain RTP.
func TestAnswersKeepToTheOffer(t *testing.T) {
	for _, p := range []Profile{{Keying: SDES}, {Keying: DTLS}, {Keying: DTLS, ICE: true, Mid: "0", Bundle: true}} {
		l := secured
		l.Profile = p
		text, err := Offer(ours, l, SendRecv)
		if err != nil {
			t.Fatal(err)
		}
		answer, _, err := Answer(text, ours, secured)
		if err != nil {
			t.Fatal(err)
		}
		if m, err := l.ReadAnswer(answer, ours, SendRecv); err != nil || m.Profile.Keying != p.Keying || m.Profile.Client != (p.Keying == DTLS) {
			t.Errorf("%v: %#v, %v", p, m.Profile, err)
		}
		if _, err := l.ReadAnswer(offer("m=audio 4000 RTP/AVP 0"), ours, SendRecv); !errors.Is(err, ErrNoCommonMedia) {
			t.Errorf("%v is answered in clear: %v", p, err)
		}
	}
}

func TestOptionalKeysMayBeLeftOut(t *testing.T) {
	l := secured
	l.Profile = OptionalSDES
	sent, err := Offer(ours, l, SendRecv)
	if err != nil || !strings.Contains(string(sent), " RTP/AVP ") || !strings.Contains(string(sent), "a=crypto:") {
		t.Fatalf("%v:\n%s", err, sent)
	}
	for takes, want := range map[bool]Keying{true: SDES, false: Plain} {
		peer := secured
		peer.Opportunistic = takes
		answer, _, err := Answer(sent, ours, peer)
		if err != nil {
			t.Fatal(err)
		}
		if m, err := l.ReadAnswer(answer, ours, SendRecv); err != nil || m.Profile.Keying != want {
			t.Errorf("%v, %v:\n%s", m.Profile, err, answer)
		}
	}
}
