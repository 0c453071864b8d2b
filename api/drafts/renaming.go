package drafts

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Renaming is the new name of a SIP user or a group within a customer. The name is empty if the user has left the customer.
type Renaming struct {
	Customer store.CustomerID
	Old, New string
	// RemovedKey is the store.SIPUser.Key of a removed user, whose own state goes too.
	RemovedKey string
}

// NoteRenamed has the office state follow a user once the draft is saved. The store sees to its own references.
func NoteRenamed(ctx context.Context, d *Draft, before, after store.SIPUser) {
	if before.AccountID == "" || before.Realm != d.Realm || before.Username == after.Username && before.AccountID == after.AccountID {
		return
	}
	was, _ := d.Account(ctx, store.Scope{}, before.AccountID) // the draft has read both
	is, _ := d.Account(ctx, store.Scope{}, after.AccountID)
	if was.CustomerID != is.CustomerID {
		d.renamed = append(d.renamed, Renaming{Customer: was.CustomerID, Old: before.Username})
	} else if before.Username != after.Username {
		d.renamed = append(d.renamed, Renaming{Customer: was.CustomerID, Old: before.Username, New: after.Username})
	}
}

// NoteRemoved has the office state forget a user once the draft is saved.
func NoteRemoved(d *Draft, customer store.CustomerID, u store.SIPUser) {
	d.renamed = append(d.renamed, Renaming{Customer: customer, Old: u.Username, RemovedKey: u.Key()})
}

// Follow rewrites the colleagues' forwardings, speed dials and shared mailboxes.
func (r Renaming) Follow(state *officestate.State) (err error) {
	if r.RemovedKey != "" {
		err = state.DeleteOwner("", r.RemovedKey)
	}
	return errors.Join(err, usersettings.NewForwarding(state).FollowUser(r.Customer, r.Old, r.New),
		mailbox.NewListeners(state).FollowUser(r.Customer, r.Old, r.New),
		usersettings.NewSpeedDials(state).FollowUser(r.Customer, r.Old, r.New))
}
