package store

import (
	"context"
	"time"
)

// CallLink is the record of a link by which visitors call a customer. The link itself is signed, and is not stored.
type CallLink struct {
	ID         CallLinkID
	CustomerID CustomerID
	To         string // the number, user or group; it follows a user who is renamed
	Name       string
	// MaxCalls and MaxPerAddress limit its concurrent calls, in all and from one IP address; 0 is no limit.
	MaxCalls, MaxPerAddress int
	CreatedAt, ExpiresAt    time.Time
}

// CallLinks stores them. Removing one revokes it.
type CallLinks interface {
	// CreateCallLink also deletes some links that have expired.
	CreateCallLink(ctx context.Context, l CallLink) error
	CallLink(ctx context.Context, id CallLinkID) (CallLink, error)
	// ListCallLinks leaves out those that have expired by now.
	ListCallLinks(ctx context.Context, c CustomerID, now time.Time, p Page) ([]CallLink, error)
	DeleteCallLink(ctx context.Context, c CustomerID, id CallLinkID) error
	// RevokeCallLinks deletes all links of a customer, and raises its Office.CallLinkVersion for those without a record.
	RevokeCallLinks(ctx context.Context, c CustomerID) error
}

func (l CallLink) Validate() error {
	if l.MaxCalls < 0 || l.MaxPerAddress < 0 {
		return invalid("limit of a call link", min(l.MaxCalls, l.MaxPerAddress), "it must be 0 (none) or more")
	}
	return first(identified("call link id", l.ID), identified("customer of the call link", l.CustomerID), needed("target of the call link", l.To))
}
