package signaling

import (
	"context"
	"slices"
	"strings"
)

// required are the extensions that a peer may demand of us. Phones offer an attended transfer only if replaces is in Supported.
var required = []string{"timer", "100rel", "replaces", "norefersub"}

// Replacer is a Handler that takes INVITEs with Replaces (RFC 3891). For any other they are refused.
type Replacer interface {
	// ServeReplaces is ServeInvite for an INVITE that has a Replacement.
	ServeReplaces(ctx context.Context, in *Invite)
}

// Replacement is the Replaces header of an INVITE.
type Replacement struct {
	Replaced
	EarlyOnly bool
}

// Replaces returns the dialog whose place the call is to take, if it names one.
func (in *Invite) Replaces() (r Replacement, found bool) {
	values := in.tx.list("replaces")
	if len(values) != 1 {
		return r, false
	}
	r, err := parseReplaces(values[0])
	return r, err == nil
}

// Header returns the value of a Replaces header that names the dialog.
func (r Replaced) Header() string {
	return r.CallID + ";to-tag=" + r.LocalTag + ";from-tag=" + r.RemoteTag
}

func parseReplaces(value string) (Replacement, error) {
	callID, rest, _ := strings.Cut(value, ";")
	params, err := parseParams(rest)
	tags := address{params: params}
	return Replacement{
		Replaced:  Replaced{CallID: strings.TrimSpace(callID), LocalTag: tags.param("to-tag"), RemoteTag: tags.param("from-tag")},
		EarlyOnly: slices.ContainsFunc(params, func(p param) bool { return p.name == "early-only" }),
	}, err
}

// Replaced returns the dialog of this endpoint that Replaces names, or nil.
func (in *Invite) Replaced() *Dialog {
	r, _ := in.Replaces()
	if d := in.endpoint.dialogs.find(r.CallID, r.LocalTag); d != nil && d.remoteTag() == r.RemoteTag {
		return d
	}
	return nil
}

// RefuseReplaces returns the response for a caller who may replace no dialog (RFC 3891 section 3). The tags of a dialog prove no
// right to it, and the caller must not land in a new call that nobody has asked for.
func (in *Invite) RefuseReplaces() Rejection {
	switch r, _ := in.Replaces(); {
	case in.Replaced() == nil:
		return Rejection{Status: 481, Warning: "the call to be replaced is not here"}
	case r.EarlyOnly:
		return Rejection{Status: 486}
	}
	return Rejection{Status: 403, Warning: "calls are not replaced here; dial the access number"}
}

func (in *Invite) serveReplaces() {
	_, wellFormed := in.Replaces()
	switch replacer, takes := in.endpoint.handler.(Replacer); {
	case !wellFormed:
		bad := badRequest("Malformed Replaces")
		_ = in.refuse(bad.status, bad.reason, bad.extra...)
	case takes:
		replacer.ServeReplaces(in.ctx, in)
	default:
		_ = in.Reject(in.RefuseReplaces())
	}
}
