package notifier

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// eventPackage is what all event packages (RFC 6665) have.
type eventPackage interface {
	// Event is the name in the Event header.
	Event() string
	ContentType() string
	// Resolve returns the name of the resource that a user subscribes to. target is the user part of the Request-URI.
	Resolve(ctx context.Context, subscriber store.SIPUser, customer store.CustomerID, target string) (name string, found bool)
}

// Package is an event package whose state every node has, such as the busy lamps. Each notification has the resource's full state.
type Package interface {
	eventPackage
	// Document returns the current state. It runs for every notification, and must not wait for the database.
	Document(Resource, View) []byte
}

// PolledPackage is an event package whose state must be queried from other nodes, such as a conference's roster.
type PolledPackage interface {
	eventPackage
	// NewPoller is called by each node that comes to own a subscription. It must not block.
	NewPoller(resource, entity string) Poller
}

// Poller returns the next document of one subscription, with a version above usedVersions. Unless full is set, that may be partial,
// or nil if nothing has changed. A subscription is pending while its full state is nil, and ends when its resource is gone.
type Poller func(ctx context.Context, usedVersions uint32, full bool) (document []byte, gone bool)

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
