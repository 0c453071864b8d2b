package transfer

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A SIP user's phone sends an INVITE with Replaces when a busy lamp's key is pressed. The header names a dialog of the activity board,
// so the call may be at any node. A ringing call makes the INVITE a pickup, and a parked one a retrieval. The user can replace no other
// call, and the calls of other customers do not exist for it.

// replacesTarget is the call.Part that remembers which call the INVITE has named.
type replacesTarget struct {
	call.NopPart
	id store.CallID
}

// ResolveReplaces returns the feature that takes the named dialog for a user of an office.
func ResolveReplaces(c *call.Call, named signaling.Replacement, office store.Office) (to dialplan.Destination, _ *call.Rejection) {
	dialogs := c.Node.Activity.OfCustomer(office.CustomerID)
	i := slices.IndexFunc(dialogs, func(d activity.Dialog) bool { return matchesDialog(named.Replaced, d) })
	if i < 0 {
		return to, rejectReplaces(481, "the customer has no such call")
	}
	d, feature := dialogs[i], store.FeaturePickup
	argument, parked := strings.CutPrefix(d.Name, activity.Slot(""))
	switch {
	case d.Answered && (!parked || named.EarlyOnly):
		return to, rejectReplaces(486, "the call has been answered")
	case parked:
		feature = store.FeaturePark
	case !d.Called: // RFC 3891 section 3
		return to, rejectReplaces(481, "the user has made the call, and its phone does not ring")
	}
	if code, _ := office.Code(feature); code == "" {
		return to, rejectReplaces(403, "the customer has turned "+string(feature)+" off")
	}
	c.Attach(replacesTarget{id: d.Call})
	return dialplan.Feature(feature, argument), nil
}

// RefuseReplaces returns the rejection for a caller who is no SIP user.
func RefuseReplaces(in *signaling.Invite) *call.Rejection {
	r := in.RefuseReplaces()
	rejection := rejectReplaces(r.Status, "only a SIP user may take a call over")
	if r.Warning != "" {
		return rejection.WithWarning(r.Warning)
	}
	return rejection
}

func rejectReplaces(status int, detail string) *call.Rejection {
	return &call.Rejection{Status: status, Step: "replaces", Detail: detail}
}

// matchesDialog takes the tags in either order, because phones differ in whose side they name. A lamp may have been sent before the ringing
// phone chose its tag, so one tag may be missing on either side.
func matchesDialog(named signaling.Replaced, d activity.Dialog) bool {
	fit := func(local, remote string) bool {
		equal := local == d.LocalTag && local != "" || remote == d.RemoteTag && remote != ""
		return equal && tagsAgree(local, d.LocalTag) && tagsAgree(remote, d.RemoteTag)
	}
	return named.CallID == d.SIPCallID && (fit(named.LocalTag, named.RemoteTag) || fit(named.RemoteTag, named.LocalTag))
}

func tagsAgree(a, b string) bool { return a == b || a == "" || b == "" }

// NarrowToReplaced reduces the dialogs that a feature would take to the one that the call's Replaces names, if it has that header.
func NarrowToReplaced(c *call.Call, dialogs []activity.Dialog) []activity.Dialog {
	t, named := call.Find[replacesTarget](c)
	return slices.DeleteFunc(dialogs, func(d activity.Dialog) bool { return named && d.Call != t.id })
}

// NamedByReplaces reports whether a call has come by an INVITE with Replaces.
func NamedByReplaces(c *call.Call) bool {
	_, named := call.Find[replacesTarget](c)
	return named
}
