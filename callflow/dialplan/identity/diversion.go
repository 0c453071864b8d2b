package identity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Reasons of diversions (RFC 5806).
const (
	Unconditional = "unconditional" // a number is forwarded
	Deflection    = "deflection"    // the callee has redirected the call
	Busy          = "user-busy"
	NoAnswer      = "no-answer"
	Unavailable   = "unavailable"
	unknown       = "unknown"
)

// maxDiversions of a call are passed on: the latest ones, and the first, by which voice mail finds its mailbox.
const maxDiversions = 5

// causes are the History-Info equivalents of the reasons (RFC 7544).
var causes = map[string]string{
	unknown: "404", Unconditional: "302", Busy: "486", NoAnswer: "408", Deflection: "480", Unavailable: "503",
}

// Reason returns the known reason for a reason of Diversion or a cause of History-Info.
func Reason(reasonOrCause string) string {
	for reason, cause := range causes {
		if strings.EqualFold(reasonOrCause, reason) || reasonOrCause == cause {
			return reason
		}
	}
	return unknown
}

// Diverted returns the identity of a call that a number or user has forwarded.
func Diverted(caller store.CallerIdentity, by, reason string) store.CallerIdentity {
	all := append([]store.Diversion{{Number: by, Reason: reason}}, caller.Diversions...)
	if len(all) > maxDiversions {
		all = slices.Delete(all, maxDiversions-1, len(all)-1)
	}
	caller.Diversions = all
	return caller
}

// SIPHeaders returns Diversion, History-Info and the headers that are passed on. uriOf makes a SIP URI of a number, and target is the
// Request-URI.
func (p Presentation) SIPHeaders(uriOf func(number string) string, target string) (headers []store.Header) {
	if len(p.Diversions) == 0 {
		return p.Headers
	}
	var diversions, history []string
	index, parent, cause := "1", "", ""
	for _, d := range slices.Backward(p.Diversions) {
		uri, privacy := "sip:anonymous@anonymous.invalid", ";privacy=full"
		if d.Number != "" {
			uri, privacy = uriOf(d.Number), ""
		}
		diversions = slices.Insert(diversions, 0, fmt.Sprintf("<%s>;reason=%s;counter=1%s", uri, Reason(d.Reason), privacy))
		history = append(history, fmt.Sprintf("<%s%s>;index=%s%s", uri, cause, index, parent))
		index, parent, cause = index+".1", ";mp="+index, ";cause="+cmp.Or(causes[d.Reason], causes[unknown])
	}
	history = append(history, fmt.Sprintf("<%s%s>;index=%s%s", target, cause, index, parent))
	for _, value := range diversions {
		headers = append(headers, store.Header{Name: "Diversion", Value: value})
	}
	headers = append(headers, store.Header{Name: "History-Info", Value: strings.Join(history, ", ")})
	return append(headers, p.Headers...)
}
