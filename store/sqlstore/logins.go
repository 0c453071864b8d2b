package sqlstore

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Logins reads what a node keeps in memory to authenticate phones.
type Logins struct{ Store *Store }

// All visits each SIP user with its customer. A retry may visit a user again.
func (l Logins) All(ctx context.Context, visit func(store.SIPUser, store.CustomerID)) error {
	return l.read(ctx, where{}, visit)
}

// Named is All for some user names, in all realms.
func (l Logins) Named(ctx context.Context, names []string, visit func(store.SIPUser, store.CustomerID)) error {
	for chunk := range slices.Chunk(names, copiedAtOnce) {
		condition, args := among("username", chunk)
		if err := l.read(ctx, where{[]string{condition}, args}, visit); err != nil {
			return err
		}
	}
	return nil
}

func (l Logins) read(ctx context.Context, w where, visit func(store.SIPUser, store.CustomerID)) error {
	query := "SELECT " + userColumns + ", (SELECT customer_id FROM account WHERE account.id = account_id) FROM sip_user"
	_, err := all(ctx, l.Store, "read SIP users", func(r scanner) (_ struct{}, err error) {
		var u store.SIPUser
		var customer store.CustomerID
		if err = userFields(&u).scan(r, &customer); err == nil {
			visit(u, customer)
		}
		return struct{}{}, err
	}, query+w.text(), w.args...)
	return err
}

// LoginChanges lists the changed SIP users, and whether a call rule has changed.
type LoginChanges struct {
	Users map[string]string // the id of the latest change, by user name
	Rules bool
}

// ChangedSince reads the change log.
func (l Logins) ChangedSince(ctx context.Context, since time.Time) (LoginChanges, error) {
	list, err := all(ctx, l.Store, "read the changes of SIP users", func(r scanner) (n note, err error) {
		err = r.Scan(&n.id, &n.entity, &n.name)
		return n, err
	}, "SELECT id, entity, name FROM change WHERE at >= $1 AND entity IN ($2, $3) ORDER BY at, id", micros(since), sipUsers, callRules)
	c := LoginChanges{Users: map[string]string{}}
	c.add(list)
	return c, err
}

func (c *LoginChanges) add(list []note) {
	for _, n := range list {
		switch n.entity {
		case sipUsers:
			c.Users[n.name] = n.id
		case callRules:
			c.Rules = true
		}
	}
}

// LoginChanges returns those that the last call of Changes has copied.
func (c *Copier) LoginChanges() LoginChanges {
	changes := LoginChanges{Users: map[string]string{}}
	changes.add(c.followed)
	return changes
}
