package notifier

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// Package is an event package (RFC 6665), such as the busy lamps. It has no state for single subscriptions: each notification has the
// resource's full state, so that any node can continue a subscription.
type Package interface {
	// Event is the name in the Event header.
	Event() string
	ContentType() string
	// Resolve returns the name of the resource that a user subscribes to. target is the user part of the Request-URI.
	Resolve(ctx context.Context, subscriber store.SIPUser, customer store.CustomerID, target string) (name string, found bool)
	// Document returns the current state. It runs for every notification, and must not wait for the database.
	Document(Resource, View) []byte
}

// Resource is the subject of subscriptions. Its name is the Package's own, and unique within the customer.
type Resource struct {
	Customer store.CustomerID
	Name     string
}

// View is the part of a document that differs between subscriptions.
type View struct {
	// Entity is the URI that was subscribed to.
	Entity string
	// Version counts the subscription's documents from 0. It may jump after a failover.
	Version uint32
	// Room is how many bytes let the NOTIFY fit into a datagram, or 0 if that is not known. A longer document is sent all the same.
	Room int
}
