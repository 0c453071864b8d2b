package sqlstore

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// groupDraft is the part of a draft for groups. They share their names and extensions with SIP users, whose part has the tables.
type groupDraft struct{ d *draft }

func (p groupDraft) RenameGroup(ctx context.Context, realm string, g store.Group) error {
	d := p.d
	old, found := d.references.groups.get(keyOf(g.ID))
	if !found {
		return failed(store.ErrNotFound, "rename group %s", g.ID)
	}
	if err := cmp.Or(g.Validate(), d.needAccount(g.AccountID), p.checkUnique(g)); err != nil {
		return failed(err, "rename group %q", old.Name)
	}
	d.references.groups.put(g)
	d.record(ctx, old, g, groups, string(g.ID))
	for _, name := range slices.Compact([]string{old.Name, strings.ToLower(old.Name)}) { // a group is dialled in any letter case
		if user, _ := d.users.get(key{realm, name}); d.owned(user).CustomerID != g.CustomerID {
			d.references.followUser(ctx, g.CustomerID, store.SIPUser{Realm: realm, Username: name}, g.Name)
		}
	}
	return nil
}

func (p groupDraft) checkUnique(g store.Group) error {
	if other, taken := firstOf(p.d.groupsByName.rows(key{string(g.CustomerID), strings.ToLower(g.Name)})); taken && other.ID != g.ID {
		return errTaken("the name")
	}
	if g.Extension == "" {
		return nil
	}
	extension := key{string(g.CustomerID), g.Extension}
	if user, taken := firstOf(p.d.byExtension.rows(extension)); taken {
		return errUsersExtension(g.Extension, user)
	}
	if other, taken := firstOf(p.d.groupsByExtension.rows(extension)); taken && other.ID != g.ID {
		return errGroupsExtension(g.Extension, other.Name)
	}
	return nil
}
