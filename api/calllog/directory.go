package calllog

import (
	"cmp"
	"context"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// The values of v1.CallParty.Kind.
const (
	kindNumber      = "number"
	kindWithheld    = "withheld"
	kindUser        = "user"
	kindGroup       = "group"
	kindConference  = "conference"
	kindApplication = "application"
)

// directory has a customer's users by their keys, and its groups by their ids.
type directory map[string]v1.CallParty

func readDirectory(ctx context.Context, db backend.Store, replica backend.Copy, scope store.Scope) (directory, error) {
	d := directory{}
	for page, more := (store.Page{Limit: rest.MaxPage}), true; more; {
		users, err := replica.SIPUsersOf(ctx, scope, page)
		if err != nil {
			return nil, err
		}
		for _, u := range users {
			d[u.Key()] = v1.CallParty{Kind: kindUser, ID: u.Username, Name: cmp.Or(u.Name, u.LocalName()), Number: u.ShortNumber()}
			page.After = u.Username + "@" + u.Realm
		}
		more = len(users) == page.Limit
	}
	for page, more := (store.Page{Limit: rest.MaxPage}), true; more; {
		groups, err := db.ListGroups(ctx, scope, page)
		if err != nil {
			return nil, err
		}
		for _, g := range groups {
			d[string(g.ID)] = v1.CallParty{Kind: kindGroup, ID: string(g.ID), Name: g.Name, Number: g.Extension}
			page.After = string(g.ID)
		}
		more = len(groups) == page.Limit
	}
	return d, nil
}

// find returns a user or a group. One that has been removed has the name in the record, which may be empty.
func (d directory) find(kind, key, recorded string) v1.CallParty {
	return cmp.Or(d[key], v1.CallParty{Kind: kind, Name: recorded})
}

// remote returns the party at the far end of a leg. An operator reads the log as its customer does, without withheld numbers.
func (d directory) remote(customer store.Scope, leg store.Call) v1.CallParty {
	name := leg.From
	if isOutbound(leg) {
		name = leg.To
	}
	if hasUser(leg) {
		return d.find(kindUser, leg.User, name)
	}
	return numbered(customer.ShownNumber(name, leg.Concealed))
}

func numbered(number string) v1.CallParty {
	switch {
	case number == store.Anonymous:
		return v1.CallParty{Kind: kindWithheld}
	case strings.HasSuffix(number, store.BrowserMark):
		return v1.CallParty{Kind: kindNumber, Name: strings.TrimSuffix(number, store.BrowserMark)}
	case len(number) > store.MaxExtension && number[0] != '0' && strings.Trim(number, "0123456789") == "":
		number = "+" + number
	}
	return v1.CallParty{Kind: kindNumber, Number: number}
}
