package browser

import (
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// refusalHeader carries a refusalCode, by which the page translates the refusal of its INVITE.
const refusalHeader = "Conclave-Refusal"

type refusalCode string

const (
	refusedNoRoom      refusalCode = "no-room"
	refusedLinkExpired refusalCode = "link-expired"
	refusedLinkInvalid refusalCode = "link-invalid"
	refusedWrongCode   refusalCode = "wrong-code"
	refusedForbidden   refusalCode = "forbidden"
	refusedUnavailable refusalCode = "unavailable"
)

func (code refusalCode) addTo(r *call.Rejection) *call.Rejection {
	r.Headers = append(r.Headers, signaling.Header{Name: refusalHeader, Value: string(code)})
	return r
}

// refusal has an English message for pages that do not know the code.
func refusal(status int, code refusalCode, step, detail, message string) *call.Rejection {
	return code.addTo(&call.Rejection{Status: status, Step: step, Detail: detail}).WithWarning(message)
}

// WithRefusalCode adds a general code to the rejection of a page's INVITE, unless it has a specific one.
func WithRefusalCode(in *signaling.Invite, r *call.Rejection) *call.Rejection {
	switch {
	case !IsPage(in) && !IsVisitor(in), slices.ContainsFunc(r.Headers, func(h signaling.Header) bool { return h.Name == refusalHeader }):
		return r
	case r.Status >= 500:
		return refusedUnavailable.addTo(r)
	}
	return refusedForbidden.addTo(r)
}
