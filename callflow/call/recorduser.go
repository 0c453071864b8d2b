package call

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// Users finds the users that usage records name. directory.Directory implements and describes it.
type Users interface {
	RecordUser(ctx context.Context, payer store.CustomerID, name string) store.RecordUser
	UserAt(ctx context.Context, payer store.CustomerID, uri string) store.RecordUser
}

// User returns the user for a new stay of the call: the remote party if that is a user of the paying customer, and otherwise the one on
// whose behalf the call runs, if any.
func (ch *Charge) User() store.RecordUser {
	c := ch.call
	switch own := c.Party.User != "" && c.Party.Customer == c.Payer.Customer; {
	case own && c.Row.User != "" && c.Row.User != store.NoUser:
		return store.RecordUser{Key: c.Row.User, Name: c.Party.User}
	case own: // a hairpin passes on only the name
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		return c.Node.Users.RecordUser(ctx, c.Payer.Customer, c.Party.User)
	case ch.Stay != nil && ch.Stay.Participant.CustomerID == c.Payer.Customer:
		return ch.Stay.Participant.User
	}
	return store.RecordUser{}
}

// TakenBy gives a call that has no user the one who is now its other party, such as the member of a group who has answered.
func (ch *Charge) TakenBy(name string) {
	c := ch.call
	if name == "" || ch.Stay == nil || ch.Stay.Unpaid() || ch.Stay.Participant.User.Key != "" {
		return
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	payer := ch.Stay.Participant.CustomerID
	switch user := c.Node.Users.RecordUser(ctx, payer, name); {
	case user.Key == "":
	case !c.Answered(): // the answer records it
		ch.Stay.Participant.User = user
	default:
		for stay := range ch.stays {
			if p := &stay.Participant; p.User.Key == "" && p.CustomerID == payer {
				stay.NameUser(ctx, user)
			}
		}
		c.Failover.Save()
	}
}
