package api

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// renaming is the new name of a SIP user or a group within a customer. The name is empty if the user has left the customer.
type renaming struct {
	customer  store.CustomerID
	old, name string
}

// noteRenamed has the office state follow a user once the draft is saved. The store sees to its own references.
func noteRenamed(ctx context.Context, d *draft, before, after store.SIPUser) {
	if before.AccountID == "" || before.Realm != d.realm || before.Username == after.Username && before.AccountID == after.AccountID {
		return
	}
	was, _ := d.Account(ctx, store.Scope{}, before.AccountID) // the draft has read both
	is, _ := d.Account(ctx, store.Scope{}, after.AccountID)
	if was.CustomerID != is.CustomerID {
		d.renamed = append(d.renamed, renaming{was.CustomerID, before.Username, ""})
	} else if before.Username != after.Username {
		d.renamed = append(d.renamed, renaming{was.CustomerID, before.Username, after.Username})
	}
}

// follow rewrites the colleagues' forwardings, speed dials and shared mailboxes.
func (r renaming) follow(state *officestate.State) error {
	return errors.Join(usersettings.NewForwarding(state).FollowUser(r.customer, r.old, r.name),
		mailbox.NewListeners(state).FollowUser(r.customer, r.old, r.name),
		usersettings.NewSpeedDials(state).FollowUser(r.customer, r.old, r.name))
}
