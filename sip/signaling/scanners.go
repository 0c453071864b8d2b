package signaling

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Scanners try numbers, names and passwords by the thousand. With Config.Shun they get no response, so they cost nothing and move on. A
// datagram's source can be forged, so peers with a call or a registration are still served.

const (
	// An address is ignored for shunTime after maxRefusals refusals within refusalTime, if it was never accepted.
	maxRefusals = 100
	refusalTime = time.Minute
	shunTime    = 10 * time.Minute
)

// scanner matches the names of well-known SIP scanners.
var scanner = regexp.MustCompile(`(?i)friendly-scanner|sipvicious|sipcli|sip-scan|sundayddr|pplsip|VaxSIPUserAgent`)

// record holds the recent outcomes of an address's requests.
type record struct {
	refusals       int
	since, shunned time.Time // the first refusal; the end of the ban
}

// shuns reports whether a request is to be ignored.
func (e *Endpoint) shuns(r *request) bool {
	now, from := e.config.Clock.Now(), r.flow.remote().Addr()
	if !e.config.Shun || !e.isStranger(r) || e.transport.held.holds(r.flow, now) {
		return false
	}
	shunned := scanner.MatchString(r.get("user-agent"))
	e.limiter.recordOf(from, now, func(rec *record) { shunned = shunned || now.Before(rec.shunned) })
	handler, acquainted := e.handler.(Acquainted)
	return shunned && !(acquainted && handler.Knows(from))
}

// noteResponse records the response to an untrusted source.
func (e *Endpoint) noteResponse(t *serverTx, status int, stale bool) {
	if !e.config.Shun || !t.stranger {
		return
	}
	now, from := e.config.Clock.Now(), t.flow.remote().Addr()
	e.limiter.recordOf(from, now, func(rec *record) {
		switch {
		case status < 300 && t.method != "OPTIONS":
			rec.refusals = 0
		case status < 400 || status >= 500:
		case status == 401 && t.get("authorization") == "": // every phone starts this way, and a whole office at once
		case stale: // after a restart, all phones of an office come with their old nonces
		case t.method == "SUBSCRIBE" && status != 401 && status != 403: // one phone has fifty keys, which may all be outdated
		case rec.refusals == 0 || now.Sub(rec.since) > refusalTime:
			rec.refusals, rec.since = 1, now
		case rec.refusals+1 < maxRefusals:
			rec.refusals++
		default:
			*rec = record{shunned: now.Add(shunTime)}
			e.logger.Warn("address blocked temporarily after repeated rejected requests", "source", from, "for", shunTime)
		}
	})
}

// isStale reports whether a response only asks for credentials with a new nonce.
func isStale(headers []Header) bool {
	return slices.ContainsFunc(headers, func(h Header) bool { return h.Name == "WWW-Authenticate" && strings.Contains(h.Value, "stale=true") })
}

// recordOf calls use with the record of an address, to read or change it.
func (l *limiter) recordOf(a netip.Addr, now time.Time, use func(*record)) {
	a = a.Unmap().WithZone("")
	l.mu.Lock()
	defer l.mu.Unlock()
	use(&l.bucket(netip.PrefixFrom(a, a.BitLen()), l.source, now).record)
}
