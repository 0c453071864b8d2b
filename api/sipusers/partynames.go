package sipusers

import (
	"cmp"
	"context"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// partyNames finds the names of one customer's users and groups, for one call history.
type partyNames struct {
	replica backend.Copy
	realm   string
	scope   store.Scope
	known   map[[2]string]string // by direction and party
}

// of is empty for an outside party, and if the lookup fails: the history is of use without names.
func (n partyNames) of(ctx context.Context, c v1.UserCall) string {
	key := [2]string{c.Direction, c.Party}
	if _, found := n.known[key]; !found && c.Party != "" {
		n.known[key] = n.find(ctx, c)
	}
	return n.known[key]
}

func (n partyNames) find(ctx context.Context, c v1.UserCall) string {
	if c.Direction == "outgoing" { // an outside caller's number may look like an extension
		if u, err := n.replica.SIPUserByExtension(ctx, n.scope.CustomerID, c.Party); err == nil {
			return cmp.Or(u.Name, u.LocalName())
		}
		if groups, _ := n.replica.FindGroups(ctx, n.scope, c.Party); len(groups) == 1 {
			return groups[0].Name
		}
	}
	u, err := lookup.UserFor(ctx, n.replica, n.realm, n.scope.CustomerID, c.Party)
	if err == nil {
		_, err = n.replica.Account(ctx, n.scope, u.AccountID)
	}
	if err != nil {
		return ""
	}
	return u.Name
}
