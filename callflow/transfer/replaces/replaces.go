package replaces

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// target is the call.Part that remembers which call the INVITE has named.
type target struct {
	call.NopPart
	id store.CallID
}

// Resolve returns the feature that takes the named dialog for a user of an office.
func Resolve(c *call.Call, named signaling.Replacement, office store.Office) (to dialplan.Destination, _ *call.Rejection) {
	dialogs := c.Node.Activity.OfCustomer(office.CustomerID)
	i := slices.IndexFunc(dialogs, func(d activity.Dialog) bool { return matches(named.Replaced, d) })
	if i < 0 {
		return to, reject(481, "the customer has no such call")
	}
	d, feature := dialogs[i], store.FeaturePickup
	argument, parked := strings.CutPrefix(d.Name, activity.Slot(""))
	switch {
	case d.Answered && (!parked || named.EarlyOnly):
		return to, reject(486, "the call has been answered")
	case parked:
		feature = store.FeaturePark
	case !d.Called: // RFC 3891 section 3
		return to, reject(481, "the user has made the call, and its phone does not ring")
	}
	if code, _ := office.Code(feature); code == "" {
		return to, reject(403, "the customer has turned "+string(feature)+" off")
	}
	c.Attach(target{id: d.Call})
	return dialplan.Feature(feature, argument), nil
}

// Refuse returns the rejection for a caller who is no SIP user.
func Refuse(in *signaling.Invite) *call.Rejection {
	r := in.RefuseReplaces()
	rejection := reject(r.Status, "only a SIP user may take a call over")
	if r.Warning != "" {
		return rejection.WithWarning(r.Warning)
	}
	return rejection
}

func reject(status int, detail string) *call.Rejection {
	return &call.Rejection{Status: status, Step: "replaces", Detail: detail}
}

// matches takes the tags in either order, because phones differ in whose side they name. A lamp may have been sent before the ringing
// phone chose its tag, so one tag may be missing on either side.
func matches(named signaling.Replaced, d activity.Dialog) bool {
	fit := func(local, remote string) bool {
		equal := local == d.LocalTag && local != "" || remote == d.RemoteTag && remote != ""
		return equal && agree(local, d.LocalTag) && agree(remote, d.RemoteTag)
	}
	return named.CallID == d.SIPCallID && (fit(named.LocalTag, named.RemoteTag) || fit(named.RemoteTag, named.LocalTag))
}

func agree(a, b string) bool { return a == b || a == "" || b == "" }

// Narrow reduces the dialogs that a feature would take to the one that the call's Replaces names, if it has that header.
func Narrow(c *call.Call, dialogs []activity.Dialog) []activity.Dialog {
	t, named := call.Find[target](c)
	return slices.DeleteFunc(dialogs, func(d activity.Dialog) bool { return named && d.Call != t.id })
}

// Named reports whether a call has come by an INVITE with Replaces.
func Named(c *call.Call) bool {
	_, named := call.Find[target](c)
	return named
}
