package directory

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Offices is the stored data of the customers' phone systems.
type Offices interface {
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error)
	Group(ctx context.Context, c store.CustomerID, key string) (store.Group, error)
	ListGroups(ctx context.Context, s store.Scope, p store.Page) ([]store.Group, error)
}

// Settings returns a customer's office settings, or the defaults if it has none or they cannot be read.
func (d Directory) Settings(ctx context.Context, c store.CustomerID) store.Office {
	read := d.Office
	if d.isLocal(ctx) {
		read = d.Logins.Office
	}
	o, err := read(ctx, c)
	if err != nil {
		return store.Office{CustomerID: c}
	}
	return o
}

// Colleague returns a customer's user by name or extension. The users of other customers do not exist for it.
func (d Directory) Colleague(ctx context.Context, c store.CustomerID, name string) (user store.SIPUser, found bool) {
	if user, found := d.UserOf(ctx, c, name); found {
		return user, true
	}
	return d.Extension(ctx, c, name)
}

// Hours returns the opening hours whose name or extension follows the code of the night key, or store.ErrNotFound.
func (d Directory) Hours(ctx context.Context, c store.CustomerID, dialled string) (store.Group, error) {
	g, err := d.Group(ctx, c, strings.TrimSuffix(dialled, "#"))
	if err == nil && g.Hours == nil {
		err = fmt.Errorf("opening hours %q: %w", dialled, store.ErrNotFound)
	}
	return g, err
}

// Members returns a group's users in its order. It leaves out a name that no user of the customer has any more.
func (d Directory) Members(ctx context.Context, g store.Group) (users []store.SIPUser) {
	for _, name := range g.Members {
		if user, customer := d.User(ctx, name); customer == g.CustomerID {
			users = append(users, user)
		}
	}
	return users
}

// Extension returns a customer's user by extension.
func (d Directory) Extension(ctx context.Context, c store.CustomerID, digits string) (user store.SIPUser, found bool) {
	user, err := d.SIPUserByExtension(ctx, c, digits)
	if err != nil || user.Realm != d.Realm {
		return store.SIPUser{}, false
	}
	return user, true
}
