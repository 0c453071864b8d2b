package offeranswer

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"strings"
)

// Keying is how the keys of SRTP are agreed on.
type Keying string

const (
	Plain Keying = ""     // unencrypted RTP
	SDES  Keying = "SDES" // keys in the SDP (RFC 4568)
	DTLS  Keying = "DTLS" // by a handshake at the ports of RTP (RFC 5763)
)

// Profile is how a stream is encrypted. Later offers of the dialog keep to it. It has no secrets.
type Profile struct {
	Keying    Keying `json:"Keying,omitempty"`
	Transport string `json:"Transport,omitempty"` // as in the m= line; empty: the usual one
	Suite     string `json:"Suite,omitempty"`     // of SDES; empty: a first offer has several
	Tag       int    `json:"Tag,omitempty"`       // of that suite's line
	Client    bool   `json:"Client,omitempty"`    // we begin the handshake of DTLS
	ICE       bool   `json:"ICE,omitempty"`       // the peer sends connectivity checks, and we answer (RFC 8445 section 2.5)
	Mid       string `json:"Mid,omitempty"`       // the stream's name (RFC 5888)
	Bundle    bool   `json:"Bundle,omitempty"`    // it is in a group of its own, as browsers want it (RFC 9143)
}

// String returns a readable description.
func (p Profile) String() string {
	switch {
	case p.Keying == Plain:
		return "RTP"
	case p.ICE:
		return "SRTP by " + string(p.Keying) + " with ICE"
	}
	return "SRTP by " + string(p.Keying)
}

// OptionalSDES offers keys with RTP/AVP, which the answer may leave out (RFC 8643).
var OptionalSDES = Profile{Keying: SDES, Transport: "RTP/AVP"}

// transport returns the protocol of the m= line.
func (p Profile) transport() string {
	return cmp.Or(p.Transport, map[Keying]string{Plain: "RTP/AVP", SDES: "RTP/SAVP", DTLS: "UDP/TLS/RTP/SAVP"}[p.Keying])
}

// Credentials are one end's ICE credentials.
type Credentials struct{ Ufrag, Password string }

// Keys are the peer's signalled parameters of an encrypted stream.
type Keys struct {
	Master      string // of SDES: key and salt, as octets
	MKI         string // the key's identifier in each packet, as octets; empty: none
	Fingerprint string // of its certificate for DTLS, such as "sha-256 0a:1b:…", in lower case
	ICE         Credentials
}

// String hides the keys from logs.
func (Keys) String() string { return "***" }

// Secrets provides our keys and credentials. It is used only for encrypted streams.
type Secrets interface {
	// Master is key and salt for a suite of SDES, the same each time.
	Master(suite string) []byte
	// Fingerprint returns the fingerprint of our DTLS certificate.
	Fingerprint() string
	// ICE returns our credentials. peer is zero in our own offer. Ours change when the peer's do, which is an ICE restart.
	ICE(peer Credentials) Credentials
}

// Suite is a cipher of SDES.
type Suite struct {
	Name      string
	Key, Salt int // octets
}

// Suites are the supported ciphers (RFC 4568, RFC 6188, RFC 7714).
var Suites = []Suite{
	{"AES_CM_128_HMAC_SHA1_80", 16, 14}, {"AEAD_AES_128_GCM", 16, 12}, {"AES_CM_128_HMAC_SHA1_32", 16, 14},
	{"AEAD_AES_256_GCM", 32, 12}, {"AES_256_CM_HMAC_SHA1_80", 32, 14}, {"AES_256_CM_HMAC_SHA1_32", 32, 14},
}

// offeredSuites is how many of them an offer has. All would not fit a datagram.
const offeredSuites = 2

// SuiteNamed finds a suite by its name.
func SuiteNamed(name string) (Suite, bool) {
	for _, s := range Suites {
		if strings.EqualFold(s.Name, name) {
			return s, true
		}
	}
	return Suite{}, false
}

// secure reports whether the m= line requests SRTP.
func (s *section) secure() bool {
	switch strings.ToUpper(s.word(2)) {
	case "RTP/SAVP", "RTP/SAVPF", "UDP/TLS/RTP/SAVP", "UDP/TLS/RTP/SAVPF":
		return true
	}
	return false
}

// security reads how a stream is to be encrypted. It is zero for a plain one.
func (d *description) security(m *section, l Local) (p Profile, k Keys, err error) {
	switch {
	case l.Secrets == nil && m.secure():
		return p, k, fmt.Errorf("%w: SRTP is not accepted here; offer RTP/AVP", ErrNoCommonMedia)
	case l.Secrets == nil, !m.secure() && !l.Opportunistic && l.Profile.Keying == Plain:
		return p, k, nil
	}
	k.Fingerprint = d.fingerprint(m)
	if k.Fingerprint != "" && m.secure() {
		p.Keying, p.Client = DTLS, d.isDTLSClient(m, l.Profile.Client)
	} else if c, found := m.crypto(); found {
		p.Keying, p.Suite, p.Tag, k = SDES, c.suite, c.tag, Keys{Master: c.master, MKI: c.mki}
	} else if m.secure() {
		return p, Keys{}, fmt.Errorf("%w: %s needs an a=fingerprint by SHA-256 or better, or an a=crypto with one key of a suite such as %s", ErrNoCommonMedia, m.word(2), Suites[0].Name)
	} else {
		return Profile{}, Keys{}, nil
	}
	p.Transport, p.Mid = m.word(2), m.mid()
	p.Bundle = p.Mid != "" && d.bundles(p.Mid)
	if !l.offered || l.Profile.ICE {
		k.ICE = d.credentials(m)
	}
	p.ICE = k.ICE != Credentials{}
	return p, k, nil
}

// fingerprint is the first one by a hash that is safe (RFC 8122 section 5).
func (d *description) fingerprint(m *section) string {
	for _, s := range []*section{m, &d.session} {
		for _, a := range s.attributes {
			w := words(strings.ToLower(a.value))
			if a.key == "fingerprint" && len(w) == 2 && (w[0] == "sha-256" || w[0] == "sha-384" || w[0] == "sha-512") {
				return w[0] + " " + w[1]
			}
		}
	}
	return ""
}

// isDTLSClient reports whether we start the handshake. With actpass the peer starts it, because it may be behind a NAT, unless we were the
// client before.
func (d *description) isDTLSClient(m *section, before bool) bool {
	setup, _ := d.attribute(m, "setup")
	return strings.EqualFold(setup, "passive") || strings.EqualFold(setup, "actpass") && before
}

// credentials returns the peer's ICE credentials. ICE is not used without rtcp-mux, because the peer would check a second port too.
func (d *description) credentials(m *section) (c Credentials) {
	_, lite := d.attribute(m, "ice-lite")
	_, mux := d.attribute(m, "rtcp-mux")
	c.Ufrag, _ = d.attribute(m, "ice-ufrag")
	c.Password, _ = d.attribute(m, "ice-pwd")
	if lite || !mux || c.Ufrag == "" || c.Password == "" {
		return Credentials{}
	}
	return c
}

// maxMid bounds the mid, which we echo.
const maxMid = 64

// mid returns the stream's a=mid, or "".
func (s *section) mid() string {
	for _, a := range s.attributes {
		if w := words(a.value); a.key == "mid" && len(w) == 1 && len(w[0]) <= maxMid {
			return w[0]
		}
	}
	return ""
}

// bundles reports whether a stream is in a bundle.
func (d *description) bundles(mid string) bool {
	for _, a := range d.session.attributes {
		if a.key == "group" && strings.HasPrefix(a.value, "BUNDLE ") && strings.Contains(a.value+" ", " "+mid+" ") {
			return true
		}
	}
	return false
}

// writeSession writes what an encrypted stream needs before the first m= line.
func (p Profile) writeSession(line func(string, ...any)) {
	if p.ICE {
		line("a=ice-lite")
	}
	if p.Bundle {
		line("a=group:BUNDLE %s", p.Mid)
	}
}

// hostPriority is that of a candidate at an interface, for RTP (RFC 8445 section 5.1.2.1).
const hostPriority = 126<<24 | 65535<<8 | 255

// writeStream writes the rest. peer is nil in an offer.
func (p Profile) writeStream(line func(string, ...any), l Local, peer *Keys) {
	if p.Mid != "" {
		line("a=mid:%s", p.Mid)
	}
	key := func(tag int, suite string) {
		line("a=crypto:%d %s inline:%s", tag, suite, base64.StdEncoding.EncodeToString(l.Secrets.Master(suite)))
	}
	switch {
	case p.Keying == DTLS:
		line("a=fingerprint:%s", l.Secrets.Fingerprint())
		line("a=setup:%s", p.setup(peer == nil))
	case p.Keying == SDES && p.Suite != "":
		key(p.Tag, p.Suite)
	case p.Keying == SDES:
		for i, s := range Suites[:offeredSuites] {
			key(i+1, s.Name)
		}
	}
	if p.ICE {
		ours := l.Secrets.ICE(cmp.Or(peer, &Keys{}).ICE)
		line("a=ice-ufrag:%s", ours.Ufrag)
		line("a=ice-pwd:%s", ours.Password)
		line("a=candidate:1 1 udp %d %s %d typ host", hostPriority, l.Addr.Addr(), l.Addr.Port())
		line("a=end-of-candidates")
	}
}

// setup returns our DTLS role (RFC 8842 section 5).
func (p Profile) setup(offer bool) string {
	switch {
	case offer:
		return "actpass"
	case p.Client:
		return "active"
	}
	return "passive"
}

// WithoutSecrets strips the secrets from our description, so that it may be written to disk.
func WithoutSecrets(ours []byte) (rest []byte) {
	for line := range strings.Lines(string(ours)) {
		if !strings.HasPrefix(line, "a=crypto:") && !strings.HasPrefix(line, "a=ice-pwd:") {
			rest = append(rest, line...)
		}
	}
	return rest
}
