package directory

import (
	"context"
	"strings"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// RecordUser returns a user as usage records name it, or the zero value unless it is one of the paying customer's.
func (d Directory) RecordUser(ctx context.Context, payer store.CustomerID, name string) store.RecordUser {
	if name == "" {
		return store.RecordUser{}
	}
	if user, customer := d.User(Local(ctx), name); customer != "" && customer == payer {
		return user.ForRecords()
	}
	return store.RecordUser{}
}

// UserAt is RecordUser for the target of a forwarding, which may name a user or an extension.
func (d Directory) UserAt(ctx context.Context, payer store.CustomerID, uri string) store.RecordUser {
	to, err := signaling.ReadContact(uri)
	if err != nil || !strings.EqualFold(to.Host, d.Realm) {
		return store.RecordUser{}
	}
	if len(to.User) <= store.MaxExtension && strings.Trim(to.User, "0123456789") == "" {
		user, _ := d.Colleague(Local(ctx), payer, to.User)
		return user.ForRecords()
	}
	if user, found := d.UserOf(Local(ctx), payer, to.User); found {
		return user.ForRecords()
	}
	return store.RecordUser{}
}
