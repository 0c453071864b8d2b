package call

import (
	"cmp"

	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// mobileTag stands for both tags of a mobile that rings. Lamps show them, and those of a carrier's dialog are not for colleagues.
const mobileTag = "mobile"

// ShowMobile publishes a call as one that rings for Party.MobileOf. It counts as ringing until ShowLifted, even if it is answered.
func (c *Call) ShowMobile(caller Connected) {
	u, found := Find[*userDialog](c)
	if !found {
		u = c.attachUserDialog(activity.Party{Customer: c.Row.CustomerID, Name: c.Party.MobileOf}, caller.Name)
		u.dialog.Remote, u.unconfirmed = cmp.Or(caller.Number, Anonymous), true
		u.identify(signaling.DialogID{CallID: string(c.Row.ID), LocalTag: mobileTag, RemoteTag: mobileTag})
	}
	u.publish()
}

// RingingMobiles counts such calls.
func RingingMobiles(dialogs []activity.Dialog) (n int) {
	for _, d := range dialogs {
		if d.Ringing() && d.RemoteTag == mobileTag {
			n++
		}
	}
	return n
}
