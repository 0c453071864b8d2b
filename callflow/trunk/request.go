package trunk

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// reach returns what all requests to a carrier have in common: its URI, the outbound proxy, and the name for TLS.
func reach(c store.Carrier) signaling.DialRequest {
	r := signaling.DialRequest{Target: uri("", c), TLSName: c.SIP.TLSName}
	if c.SIP.Proxy != "" {
		r.Proxy = sipURI("", c.SIP.Proxy, c.Transport)
	}
	return r
}

// registration is the REGISTER for a carrier.
func registration(c store.Carrier) signaling.DialRequest {
	r := reach(c)
	r.From, r.Credentials = signaling.Party{User: c.Username, Host: domain(c)}, credentials(c)
	return r
}

// request is the INVITE for a carrier.
func request(carrier store.Carrier, c Call) signaling.DialRequest {
	r := reach(carrier)
	r.Target, r.MaxForwards, r.Carrier = uri(c.numberAt(carrier), carrier), c.Hops, carrier.Name
	if to := c.redirect; to != nil {
		r.Target, r.TLSName = to.uri, to.tlsName
	}
	caller := c.Caller
	if caller.Number == "" && !caller.Private && c.From != "" {
		caller.Number, caller.Asserted = c.From, c.From
	}
	caller = caller.Under(carrier.SIP.Forwarded)
	r.From, r.Headers = from(carrier, caller), identityHeaders(carrier, caller)
	for _, h := range caller.SIPHeaders(func(number string) string { return numberURI(carrier, number, "") }, r.Target) {
		r.Headers = append(r.Headers, signaling.Header(h))
	}
	if caller.Emergency.IsCall() {
		c.markEmergency(&r, carrier)
	}
	if c.redirect != nil && c.redirect.foreign {
		return r
	}
	r.Credentials = credentials(carrier)
	extra := extraHeaders(carrier)
	r.Headers = slices.DeleteFunc(r.Headers, func(h signaling.Header) bool { // a caller must not override the operator's
		return slices.ContainsFunc(extra, func(e signaling.Header) bool { return strings.EqualFold(e.Name, h.Name) })
	})
	r.Headers = append(r.Headers, extra...)
	return r
}

func from(c store.Carrier, caller identity.Presentation) signaling.Party {
	p := signaling.Party{User: c.SIP.FromUser}
	if c.Registers || c.SIP.FromDomain != "" {
		p.Host = domain(c)
	}
	number := caller.Number
	if !caller.Private {
		p.Display = caller.Name
	} else if number = ""; c.SIP.Privacy == store.PrivacyHeader {
		number = caller.Asserted
	}
	switch {
	case p.User != "":
	case number != "":
		p.User = c.Before + number
	default: // RFC 3323 section 4.1.1.3; but a carrier that knows us by a domain needs it here too
		p = signaling.Party{Display: "Anonymous", User: "anonymous", Host: cmp.Or(p.Host, "anonymous.invalid")}
	}
	return p
}

// identityHeaders are P-Asserted-Identity or P-Preferred-Identity, and Privacy (RFC 3325).
func identityHeaders(c store.Carrier, caller identity.Presentation) (headers []signaling.Header) {
	if name, number := c.SIP.Identity.Name(), cmp.Or(caller.Asserted, caller.Number); name != "" && number != "" {
		verstat := ""
		if caller.Verstat != "" && c.SIP.Identity != store.IdentityPreferred { // a preference carries no verdict
			verstat = ";verstat=" + caller.Verstat
		}
		headers = append(headers, signaling.Header{Name: name, Value: "<" + numberURI(c, number, verstat) + ">"})
	}
	if caller.Private || caller.Number == "" {
		headers = append(headers, signaling.Header{Name: "Privacy", Value: "id"})
	}
	return headers
}

func extraHeaders(c store.Carrier) (headers []signaling.Header) {
	for _, line := range c.SIP.Headers {
		name, value, _ := strings.Cut(line, ":")
		headers = append(headers, signaling.Header{Name: name, Value: strings.TrimSpace(value)})
	}
	return headers
}

func credentials(c store.Carrier) *signaling.Credentials {
	if c.Username == "" {
		return nil
	}
	return &signaling.Credentials{Username: cmp.Or(c.SIP.Login, c.Username), Password: c.Password}
}

// profile is how the audio to a carrier is offered. The answer must agree, so a call never falls back to plain RTP.
func profile(c store.Carrier) offeranswer.Profile {
	keyings := map[store.SRTPKeying]offeranswer.Keying{store.SRTPBySDES: offeranswer.SDES, store.SRTPByDTLS: offeranswer.DTLS}
	return offeranswer.Profile{Keying: keyings[c.SRTP()]}
}

// numberURI is the URI of a caller's number in the carrier's format. Only a number with a plus sign may have user=phone without a
// context (RFC 3966 section 5.1.5).
func numberURI(c store.Carrier, number, parameters string) string {
	user := strings.ReplaceAll(c.Before, "#", "%23") + number + parameters
	if strings.HasPrefix(user, "+") {
		return "sip:" + user + "@" + domain(c) + ";user=phone"
	}
	return "sip:" + user + "@" + domain(c)
}

// domain is the host under which a carrier knows us.
func domain(c store.Carrier) string { return host(cmp.Or(c.SIP.FromDomain, hostOf(c.Address))) }

// tlsName is the name that a carrier's certificate must have.
func tlsName(c store.Carrier) string {
	return cmp.Or(c.SIP.TLSName, hostOf(cmp.Or(c.SIP.Proxy, c.Address)))
}

// uri is that of a user at a carrier, or without a user that of the carrier itself.
func uri(user string, c store.Carrier) string { return sipURI(user, c.Address, c.Transport) }

func sipURI(user, address, transport string) string {
	if user != "" {
		user += "@"
	}
	if transport == store.TransportDNS {
		return "sip:" + user + host(address)
	}
	return "sip:" + user + host(address) + ";transport=" + transport
}

// host puts an IPv6 address without a port into brackets, as URIs have it.
func host(address string) string {
	if at, err := netip.ParseAddr(address); err == nil && at.Is6() {
		return fmt.Sprintf("[%s]", at)
	}
	return address
}

// hostOf returns the host of HOST or HOST:PORT, without brackets.
func hostOf(address string) string {
	if name, _, err := net.SplitHostPort(address); err == nil {
		return name
	}
	return strings.Trim(address, "[]")
}
