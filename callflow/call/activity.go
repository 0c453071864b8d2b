package call

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// userDialog is the Part that keeps the call of a SIP user on Node.Activity. The call updates it directly, because another part may
// consume an event.
type userDialog struct {
	NopPart
	call        *Call
	dialog      activity.Dialog
	withdrawn   bool
	lifted      bool // see ShowLifted
	unconfirmed bool // see ShowMobile
	doubtful    bool // see restoreActivity
}

// SavedActivity has the state of a userDialog that the rest of a checkpoint lacks. Its JSON is the format between nodes.
type SavedActivity struct {
	ActivityParty activity.Party `json:"ActivityParty,omitzero"` // if it is not the call's Party
	ShownName     string         `json:"ShownName,omitempty"`
	ShownNumber   string         `json:"ShownNumber,omitempty"` // if it is not the one that was dialled
}

// ShowCaller publishes an inbound call as the call of a SIP user, until it ends. Call it before Accept.
func (c *Call) ShowCaller(user activity.Party, in *signaling.Invite) {
	u := c.attachUserDialog(user, "")
	u.identify(in.DialogID())
	u.publish()
}

// ShowCallee does the same for an outbound call to a phone of Party.User, from the moment that r is sent.
func (c *Call) ShowCallee(r *signaling.DialRequest) {
	u := c.attachUserDialog(c.Party.user(), r.From.Display)
	r.Pending = func(invite signaling.PendingInvite) {
		u.identify(invite.DialogID())
		u.publish()
	}
}

// ShowLifted publishes the answer of a phone before its fork has accepted that, which takes seconds in a partition.
func (c *Call) ShowLifted() {
	if u, found := Find[*userDialog](c); found {
		u.lifted, u.unconfirmed = true, false
		c.updateActivity()
	}
}

func (p Party) user() activity.Party { return activity.Party{Customer: p.Customer, Name: p.User} }

func (c *Call) attachUserDialog(user activity.Party, remoteName string) *userDialog {
	_, remote := c.Numbers() // the phone's remote party is this side
	u := &userDialog{call: c, dialog: activity.Dialog{
		Party: user, Call: c.Row.ID, Called: c.Outgoing(), Remote: cmp.Or(remote, Anonymous), RemoteName: remoteName, Since: c.Row.StartedAt,
	}}
	c.Attach(u)
	return u
}

// showFor replaces the number that an endpoint has dialled or was shown by the party that it reaches.
func (to Connected) showFor(c *Call) {
	c.Party.Shown = cmp.Or(to.Number, Anonymous)
	if u, found := Find[*userDialog](c); found {
		u.dialog.Remote, u.dialog.RemoteName = cmp.Or(to.Number, Anonymous), to.Name
	}
}

// restoreActivity publishes an answered call that fails over to this node. It does not wait until the phone is reached, which may take
// longer than the lost node's dialogs are kept. The call of a lost site does wait, because it may have ended there since its last copy.
func (c *Call) restoreActivity(cp *Checkpoint) {
	var saved SavedActivity
	if err := cp.Decode(&saved); err != nil || strings.EqualFold(c.Row.Transport, signaling.Internal) {
		return
	}
	if user := cmp.Or(saved.ActivityParty, c.Party.user()); user.Name != "" && user.Customer != "" {
		u := c.attachUserDialog(user, saved.ShownName)
		u.identify(cp.Dialog.DialogID())
		u.dialog.Holds, u.dialog.Remote = cp.Held, cmp.Or(saved.ShownNumber, u.dialog.Remote)
		u.doubtful = cp.Migration.IsPending() && cp.Migration.Offered == 0
		u.publish()
	}
}

// resumeActivity follows restoreActivity when the phone has been reached.
func (c *Call) resumeActivity() {
	if u, found := Find[*userDialog](c); found && u.doubtful {
		u.doubtful = false
		u.publish()
	}
}

// updateActivity publishes the answer or the hold of a SIP user's call.
func (c *Call) updateActivity() {
	u, found := Find[*userDialog](c)
	if !found || u.unconfirmed {
		return
	}
	if d := c.Leg.Dialog(); d != nil {
		u.identify(d.State().DialogID())
	}
	u.dialog.Holds = c.Answered() && c.Leg.OnHold()
	u.publish()
}

// confirmActivity lets the call light its lamp again once it is known to have survived a stall.
func (c *Call) confirmActivity() {
	if c.Failover.Outage() == 0 {
		c.Node.Activity.Confirm(c.Row.ID)
	}
}

// withdrawActivity removes a SIP user's call as soon as its end is certain. Settling its stay and a BYE may take seconds.
func (c *Call) withdrawActivity() {
	u, found := Find[*userDialog](c)
	if !found || u.withdrawn {
		return
	}
	u.withdrawn = true
	if c.Failover.Gone() && u.dialog.Answered {
		c.Node.Activity.HandOver(c.Row.ID)
	} else {
		c.Node.Activity.Remove(c.Row.ID)
	}
}

// identify turns our view of the SIP dialog into the phone's.
func (u *userDialog) identify(id signaling.DialogID) {
	u.dialog.SIPCallID, u.dialog.LocalTag, u.dialog.RemoteTag = id.CallID, id.RemoteTag, id.LocalTag
}

func (u *userDialog) publish() {
	u.dialog.Answered = u.lifted || u.call.Answered() && !u.unconfirmed
	if !u.withdrawn && !u.doubtful {
		u.call.Node.Activity.Set(u.dialog)
	}
}

// Describe names the user only to its own customer.
func (u *userDialog) Describe(v *callinfo.Call) {
	if d := u.dialog; d.Customer == v.Customer {
		v.User, v.Remote, v.RemoteName, v.Holds = d.Name, d.Remote, d.RemoteName, d.Holds
	}
}

func (u *userDialog) Save() any {
	saved := SavedActivity{ShownName: u.dialog.RemoteName}
	if u.dialog.Party != u.call.Party.user() {
		saved.ActivityParty = u.dialog.Party
	}
	if _, dialled := u.call.Numbers(); u.dialog.Remote != dialled {
		saved.ShownNumber = u.dialog.Remote
	}
	return saved
}
