package screening

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Caller describes a call before any challenge.
type Caller struct {
	Source    netip.AddrPort // of the packet or connection, not from a header
	Transport string         // "udp", "tcp", "tls", "ws", "wss", in any case
	Certified bool           // it has shown the certificate of a carrier
	Called    telephone.Number
	// Own means that Source is one of this machine's addresses. A local client may use any of them, even when it calls 127.0.0.1, so a
	// rule for that address covers all. Other hosts cannot forge such a source: the kernel drops those packets as martians.
	Own bool
}

// Decide returns how to authorize the call, and the deciding rule: the first of rules (in the order of ListCallRules) that matches in all
// fields. No match is a refusal, with a nil rule. An action unknown to this release is a refusal too. The rule points into rules.
//
// Any web page can open a WebSocket from its visitor's address, and so can whoever is behind the same HTTP proxy. So a rule trusts
// WebSockets only if it names their transport. Other trust rules ask them for a password or a link, unless a later rule trusts them.
//
// A source address proves nothing over UDP, where it can be forged: an INVITE from a
// forged address never gets the answer, but it does make the node work.
func Decide(rules []store.CallRule, c Caller) (store.RuleAction, *store.CallRule) {
	var passedOver *store.CallRule
	for i := range rules {
		switch r := &rules[i]; {
		case !matches(r, c):
		case r.Action == store.RuleTrust && !mayTrust(r, c):
			passedOver = cmp.Or(passedOver, r)
		case r.Action == store.RuleTrust, r.Action == store.RuleDigest:
			return r.Action, r
		case passedOver != nil:
			return store.RuleDigest, passedOver
		default:
			return store.RuleRefuse, r
		}
	}
	if passedOver != nil {
		return store.RuleDigest, passedOver
	}
	return store.RuleRefuse, nil
}

// mayTrust is false for a WebSocket whose transport the rule does not name.
func mayTrust(r *store.CallRule, c Caller) bool {
	webSocket := strings.EqualFold(c.Transport, "ws") || strings.EqualFold(c.Transport, "wss")
	return !webSocket || strings.EqualFold(r.Transport, c.Transport) || fault.Planted(fault.WebSocketTrusted)
}

// FromTrusted reports whether some rule trusts the call's network by address or certificate, as for carriers' gateways, which may still
// need a password for some numbers. A rule for all addresses does not count.
func FromTrusted(rules []store.CallRule, c Caller) bool {
	return slices.ContainsFunc(rules, func(r store.CallRule) bool {
		named := r.Source.IsValid() && r.Source.Bits() > 0
		if r.Transport == store.MutualTLS {
			named = c.Certified
		}
		return r.Action == store.RuleTrust && named && matchesSource(&r, c) && mayTrust(&r, c)
	})
}

func matches(r *store.CallRule, c Caller) bool {
	return matchesSource(r, c) &&
		(r.Transport == "" || strings.EqualFold(r.Transport, c.Transport) || r.Transport == store.MutualTLS && c.Certified) &&
		(r.Called == "" || matchCalled(r.Called, c.Called))
}

// matchCalled reports whether a pattern matches the called party: a name as it is, or a number in any of its forms, with and without its
// plus sign.
func matchCalled(pattern string, called telephone.Number) bool {
	if !called.Known() {
		return matchPattern(pattern, called.Key())
	}
	pattern = telephone.Pattern(pattern)
	if matchPattern(pattern, "+"+called.Key()) {
		return true
	}
	for form := range called.Forms() {
		if matchPattern(pattern, form) {
			return true
		}
	}
	return false
}

func matchesSource(r *store.CallRule, c Caller) bool {
	return r.MatchSource(c.Source.Addr().WithZone("")) || // a prefix never matches an address with a zone
		c.Own && r.MatchSource(netip.AddrFrom4([4]byte{127, 0, 0, 1}))
}

// matchPattern reports whether all of text matches pattern: "*" matches zero or more characters, and "?" exactly one. It is
// case-sensitive, like user parts (RFC 3261 section 19.1.4), and takes at most len(pattern) × len(text) steps.
func matchPattern(pattern, text string) bool {
	// The backtracking point: on a mismatch, the last "*" takes one more character. An earlier star never needs a retry.
	afterStar, retry := -1, 0
	p, t := 0, 0
	for t < len(text) {
		_, size := utf8.DecodeRuneInString(text[t:])
		switch {
		case p < len(pattern) && pattern[p] == '*':
			p++
			afterStar, retry = p, t
		case p < len(pattern) && pattern[p] == '?':
			p, t = p+1, t+size
		case p < len(pattern) && pattern[p] == text[t]:
			p, t = p+1, t+1
		case afterStar >= 0:
			_, size := utf8.DecodeRuneInString(text[retry:])
			retry += size
			p, t = afterStar, retry
		default:
			return false
		}
	}
	return strings.Trim(pattern[p:], "*") == ""
}
