package store

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/netip"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The values of Carrier.Transport.
const (
	TransportUDP = "udp"
	TransportTCP = "tcp"
	TransportTLS = "tls"
	TransportDNS = "dns" // chosen by the NAPTR and SRV records of the carrier's host (RFC 3263)
)

// IdentityHeader is the header in which a carrier gets the number that answers for a call (RFC 3325).
type IdentityHeader string

const (
	IdentityAsserted  IdentityHeader = "asserted"  // P-Asserted-Identity
	IdentityPreferred IdentityHeader = "preferred" // P-Preferred-Identity
	IdentityNone      IdentityHeader = "none"
)

// Name returns the name of the header, or "" for IdentityNone.
func (h IdentityHeader) Name() string {
	return map[IdentityHeader]string{"": "P-Asserted-Identity", IdentityAsserted: "P-Asserted-Identity",
		IdentityPreferred: "P-Preferred-Identity"}[h]
}

// CarrierPrivacy selects the From of a call with a withheld number. Such a call always has "Privacy: id".
type CarrierPrivacy string

const (
	PrivacyAnonymous CarrierPrivacy = "anonymous"
	PrivacyHeader    CarrierPrivacy = "header" // From has the number, and the carrier hides it
)

// ForwardedCallerID selects the caller ID of a call that a customer passes on for an outside caller, as by a forwarding or a transfer.
type ForwardedCallerID string

const (
	ForwardedOriginal    ForwardedCallerID = "original"     // the caller's number
	ForwardedOwn         ForwardedCallerID = "own"          // the customer's number
	ForwardedOwnIdentity ForwardedCallerID = "own-identity" // the caller's in From, and the customer's in the identity header
)

// SRTPKeying selects whether audio to a carrier is encrypted, and how keys are exchanged.
type SRTPKeying string

const (
	SRTPBySDES SRTPKeying = "sdes"
	SRTPByDTLS SRTPKeying = "dtls"
	SRTPOff    SRTPKeying = "off"
)

// RedirectPolicy selects which 3xx responses of a carrier are followed.
type RedirectPolicy string

const (
	RedirectsOff        RedirectPolicy = "off"
	RedirectsSameNumber RedirectPolicy = "same-number"
	RedirectsAnyNumber  RedirectPolicy = "any-number" // that the account may call, and that costs no more
)

// CarrierSIP adapts requests to what a carrier expects. The zero value of each field is its default.
type CarrierSIP struct {
	// FromDomain is the host in From, also of REGISTER. The default is the host of Carrier.Address if the nodes register
	// there, or else the node's address.
	FromDomain string
	// FromUser replaces the caller's number in From.
	FromUser  string
	Identity  IdentityHeader    // default: IdentityAsserted
	Privacy   CarrierPrivacy    // default: PrivacyAnonymous
	Forwarded ForwardedCallerID // default: ForwardedOriginal
	// Proxy is the HOST or HOST:PORT to which requests are sent instead of Carrier.Address.
	Proxy string
	// Login is the name in digest credentials. The default is Carrier.Username.
	Login string
	// Headers are added to each INVITE. Each is a line "Name: value".
	Headers []string

	Redirects RedirectPolicy // default: RedirectsOff
	// RedirectHosts are the networks, addresses and names, besides its own, to which the carrier may redirect calls.
	RedirectHosts []string

	SRTP SRTPKeying // default: SRTPBySDES with TransportTLS, or else SRTPOff
	// TLSName is the name that its certificate must have. The default is the host of Proxy, or else of Carrier.Address.
	TLSName string
	// TLSWildcard accepts a wildcard certificate, which RFC 5922 section 7.2 forbids.
	TLSWildcard bool
	// TLSCA has the PEM certificates that alone may sign the carrier's. If it is empty, the node's CAs apply.
	TLSCA string
}

// IsZero reports whether all settings have their defaults.
func (s CarrierSIP) IsZero() bool { return s.Equal(CarrierSIP{}) }

// Equal reports whether two have the same settings.
func (s CarrierSIP) Equal(o CarrierSIP) bool {
	lists := slices.Equal(s.Headers, o.Headers) && slices.Equal(s.RedirectHosts, o.RedirectHosts)
	s.Headers, s.RedirectHosts, o.Headers, o.RedirectHosts = nil, nil, nil, nil
	return lists && reflect.DeepEqual(s, o)
}

// Authorities returns the certificates in TLSCA. The error is ErrInvalid.
func (s CarrierSIP) Authorities() (list []*x509.Certificate, err error) {
	const field = "CA of the carrier"
	for block, rest := pem.Decode([]byte(s.TLSCA)); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, invalid(field, block.Type, "this block is not a certificate; give certificates in PEM, and no keys")
		}
		list = append(list, c)
	}
	if list == nil && s.TLSCA != "" {
		return nil, invalid(field, "…", "it has no certificate in PEM")
	}
	return list, nil
}

// SRTP returns the keying of the carrier's audio, with the default applied.
func (c Carrier) SRTP() SRTPKeying {
	if c.Transport == TransportTLS {
		return cmp.Or(c.SIP.SRTP, SRTPBySDES)
	}
	return cmp.Or(c.SIP.SRTP, SRTPOff)
}

const (
	maxCarrierHeaders = 16
	maxHeaderLine     = 1024     // bytes
	maxCarrierCA      = 64 << 10 // bytes
	maxRedirectHosts  = 64
)

// headerName is a token (RFC 3261 section 25.1). Names of one letter are the compact forms of standard headers.
var headerName = regexp.MustCompile("^[A-Za-z0-9.!%*_+`'~-]{2,}$")

// reservedHeaders are those that the node writes itself, or that would change the meaning of the dialog. So are all Content-*.
var reservedHeaders = []string{
	"allow", "authorization", "call-id", "contact", "cseq", "diversion", "expires", "from", "history-info", "identity", "join",
	"max-forwards", "min-se", "privacy", "proxy-authorization", "proxy-require", "rack", "record-route", "replaces", "require",
	"route", "rseq", "session-expires", "supported", "target-dialog", "to", "user-agent", "via",
}

func (c Carrier) validateSIP() error {
	s := c.SIP
	err := first(
		optionalHost("From domain", s.FromDomain), optionalHost("TLS name", s.TLSName),
		oneLine("From user", s.FromUser), oneLine("login of the carrier", s.Login),
		optionalChoice("identity header", s.Identity, IdentityAsserted, IdentityPreferred, IdentityNone),
		optionalChoice("privacy", s.Privacy, PrivacyAnonymous, PrivacyHeader),
		optionalChoice("caller ID of forwarded calls", s.Forwarded, ForwardedOriginal, ForwardedOwn, ForwardedOwnIdentity),
		optionalChoice("redirect policy", s.Redirects, RedirectsOff, RedirectsSameNumber, RedirectsAnyNumber),
		optionalChoice("SRTP keying", s.SRTP, SRTPBySDES, SRTPByDTLS, SRTPOff),
		s.validateHeaders())
	if err == nil && s.Proxy != "" {
		err = sipHost("outbound proxy", s.Proxy)
	}
	switch {
	case err != nil:
		return err
	case strings.Contains(s.Proxy, "%"):
		return invalid("outbound proxy", s.Proxy, "write an IPv6 address without a zone")
	case s.Login != "" && c.Username == "":
		return invalid("login of the carrier", s.Login, "it needs a user name")
	case s.Forwarded == ForwardedOwnIdentity && s.Identity == IdentityNone:
		return invalid("caller ID of forwarded calls", s.Forwarded, "it needs an identity header; choose one, or write own")
	case s.SRTP == SRTPBySDES && c.Transport != TransportTLS:
		return invalid("SRTP keying", s.SRTP, "SDES sends its keys in SIP; use the transport tls, or the keying dtls")
	case (s.TLSName != "" || s.TLSCA != "" || s.TLSWildcard) && c.Transport != TransportTLS && c.Transport != TransportDNS:
		return invalid("transport", c.Transport, "the carrier has settings for TLS; use the transport tls, or remove them")
	case len(s.TLSCA) > maxCarrierCA || !utf8.ValidString(s.TLSCA) || strings.ContainsRune(s.TLSCA, 0):
		return invalid("CA of the carrier", "…", fmt.Sprintf("it must be PEM text of at most %d bytes", maxCarrierCA))
	case len(s.RedirectHosts) > 0 && cmp.Or(s.Redirects, RedirectsOff) == RedirectsOff:
		return invalid("redirect hosts", s.RedirectHosts, "they need the redirect policy same-number or any-number")
	case len(s.RedirectHosts) > maxRedirectHosts:
		return invalid("number of redirect hosts", len(s.RedirectHosts), fmt.Sprintf("the limit is %d", maxRedirectHosts))
	case slices.ContainsFunc(s.RedirectHosts, func(h string) bool { return needed("host", h) != nil || strings.Contains(h, ",") }):
		return invalid("redirect hosts", s.RedirectHosts, "write each like 192.0.2.0/24, gw.example.net or *.example.net")
	}
	_, err = s.Authorities()
	return err
}

// validateHeaders quotes no value in its errors, because values may be secrets.
func (s CarrierSIP) validateHeaders() error {
	if len(s.Headers) > maxCarrierHeaders {
		return invalid("number of headers", len(s.Headers), fmt.Sprintf("the limit is %d", maxCarrierHeaders))
	}
	for _, line := range s.Headers {
		name, value, _ := strings.Cut(line, ":")
		key, shown := strings.ToLower(name), fmt.Sprintf("%.40s", name)
		switch {
		case !headerName.MatchString(name) || strings.TrimSpace(value) == "":
			return invalid("header", shown, `write it like "X-Account: 1234"`)
		case len(line) > maxHeaderLine || !isOneLine(line):
			return invalid("header", shown, fmt.Sprintf("it must be one line of at most %d bytes, without control characters", maxHeaderLine))
		case slices.Contains(reservedHeaders, key) || strings.HasPrefix(key, "content-"):
			return invalid("header", shown, "calls depend on this header, so only the node may set it")
		case strings.EqualFold(name, s.Identity.Name()):
			return invalid("header", shown, "the node sets it; to send a fixed value, set the identity header to none")
		}
	}
	return nil
}

func isOneLine(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl)
}

func oneLine(field, text string) error {
	if len(text) > maxName || !isOneLine(text) {
		return invalid(field, fmt.Sprintf("%.40s", text), fmt.Sprintf("it must be one line of at most %d bytes", maxName))
	}
	return nil
}

// optionalHost checks a host without a port.
func optionalHost(field, host string) error {
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.Zone() == "" || len(host) <= 253 && hostName.MatchString(host) {
		return nil
	}
	return invalid(field, host, "write a host name or an IP address without a port, such as example.net")
}

func optionalChoice[T ~string](field string, value T, choices ...T) error {
	if value == "" || slices.Contains(choices, value) {
		return nil
	}
	return invalid(field, value, fmt.Sprintf("write one of %v", choices))
}
