package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// userDraft is the part of a draft for SIP users.
type userDraft struct {
	d                 *draft
	users             *table[store.SIPUser]
	byExtension       *index[store.SIPUser]
	groupsByExtension *index[store.Group]
	groupsByName      *index[store.Group]
	references        *referenceDraft
	pbxHosts          pbxHosts
}

func newUserDraft(d *draft) *userDraft {
	t := newTable(d, sipUsers, userColumns, scanUser, "realm, username", func(u store.SIPUser) key { return key{u.Realm, u.Username} })
	t.values = userRow
	t.unique = func(u store.SIPUser) string { return string(u.ExtensionOwner) + u.Extension }
	t.vacate = func(u store.SIPUser) store.SIPUser {
		u.Extension, u.ExtensionOwner = "", ""
		return u
	}
	const filter = "extension <> ''"
	g := newTable(d, groups, groupColumns, scanGroup, "id", func(g store.Group) key { return keyOf(g.ID) })
	return &userDraft{
		d: d, users: t, references: newReferenceDraft(d, g), pbxHosts: newPBXHosts(t),
		byExtension:       t.index("extension_owner, extension", filter, func(u store.SIPUser) key { return key{string(u.ExtensionOwner), u.Extension} }),
		groupsByExtension: g.index("customer_id, extension", filter, func(g store.Group) key { return key{string(g.CustomerID), g.Extension} }),
		groupsByName: g.index("customer_id, folded_name", "", func(g store.Group) key {
			return key{string(g.CustomerID), strings.ToLower(g.Name)}
		}),
	}
}

func (p *userDraft) SIPUser(_ context.Context, realm, username string) (store.SIPUser, error) {
	u, found := p.users.get(key{realm, username})
	if !found {
		return u, failed(store.ErrNotFound, "SIP user %q", username)
	}
	return u, nil
}

func (p *userDraft) PutSIPUser(ctx context.Context, u store.SIPUser) error {
	if err := u.Validate(); err != nil {
		return failed(err, "put SIP user")
	}
	old, _ := p.users.get(key{u.Realm, u.Username})
	if err := p.checkUser(old, &u); err != nil {
		return failed(err, "put SIP user %q", u.Username)
	}
	u.Devices = p.keptDevices(old, u)
	p.users.put(u)
	p.changed(ctx, old, u)
	return nil
}

func (p *userDraft) RenameSIPUser(ctx context.Context, username string, u store.SIPUser) error {
	if err := u.Validate(); err != nil {
		return failed(err, "rename SIP user")
	}
	old, found := p.users.get(key{u.Realm, username})
	_, taken := p.users.get(key{u.Realm, u.Username})
	err := p.checkUser(old, &u)
	switch {
	case err != nil:
	case !found:
		err = store.ErrNotFound
	case taken && u.Username != username:
		err = errTaken("the name")
	}
	if err != nil {
		return failed(err, "rename SIP user %q", username)
	}
	p.users.set(key{u.Realm, username}, nil)
	u.Devices = p.keptDevices(old, u)
	p.users.put(u)
	p.changed(ctx, old, u)
	return nil
}

// checkUser checks a new or changed user against the other rows.
func (p *userDraft) checkUser(old store.SIPUser, u *store.SIPUser) error {
	if len(addedHosts(old, *u)) < len(u.PBX.Addresses()) && p.owned(old).CustomerID != p.owned(*u).CustomerID {
		return fmt.Errorf("%w account: another customer would pay for the calls of this PBX; remove its addresses first", store.ErrInvalid)
	}
	return cmp.Or(p.d.needAccount(u.AccountID), p.checkNumber(old, *u), p.checkName(old, *u), p.pbxHosts.checkFree(old, *u),
		p.claimExtension(old, u))
}

// keptDevices returns a changed user's devices. One customer's phones must not call at the cost of another. A new name voids their
// credentials as it does the password, because the hashes cover the name.
func (p *userDraft) keptDevices(old, u store.SIPUser) store.Devices {
	switch {
	case old.Devices == "":
	case p.owned(old).CustomerID != p.owned(u).CustomerID:
		return ""
	case old.Username != u.Username:
		return u.Devices.Revoke(func(store.DeviceTag) bool { return true })
	}
	return u.Devices
}

func (p *userDraft) DeleteSIPUser(ctx context.Context, realm, username string) error {
	old, found := p.users.get(key{realm, username})
	if !found {
		return failed(store.ErrNotFound, "remove SIP user %q", username)
	}
	p.users.set(key{realm, username}, nil)
	p.changed(ctx, old, store.SIPUser{})
	return nil
}

// changed records a change, and has the references to the user follow it. Either user is the zero value if there is none. To the
// customers, a user who goes from one to another is removed and added.
func (p *userDraft) changed(ctx context.Context, before, after store.SIPUser) {
	was, is := p.owned(before), p.owned(after)
	if was.CustomerID == is.CustomerID {
		p.d.record(ctx, was, is, sipUsers, slices.Compact([]string{was.Username, is.Username})...)
		if was.Username != is.Username {
			p.references.followUser(ctx, was.CustomerID, before, after.Username)
		}
		return
	}
	if was.Username != "" {
		p.d.record(ctx, was, nil, sipUsers, was.Username)
		p.references.followUser(ctx, was.CustomerID, before, "")
	}
	if is.Username != "" {
		p.d.record(ctx, nil, is, sipUsers, is.Username)
	}
}

func (p *userDraft) owned(u store.SIPUser) store.OwnedUser {
	if u.AccountID == "" {
		return store.OwnedUser{}
	}
	account, _ := p.d.accounts.get(keyOf(u.AccountID))
	return store.OwnedUser{SIPUser: u, CustomerID: account.CustomerID}
}

// claimExtension sets the owner of a user's extension, unless another user or a group of that customer has it.
func (p *userDraft) claimExtension(old store.SIPUser, u *store.SIPUser) error {
	u.ExtensionOwner = ""
	if u.Extension == "" {
		return nil
	}
	account, found := p.d.accounts.get(keyOf(u.AccountID))
	if !found {
		return nil // needAccount reports it
	}
	u.ExtensionOwner = account.CustomerID
	k := key{string(account.CustomerID), u.Extension}
	group, taken := firstOf(p.groupsByExtension.rows(k))
	for other := range p.byExtension.rows(k) {
		if other.Address() != old.Address() {
			return errUsersExtension(u.Extension, other)
		}
	}
	if taken {
		return errGroupsExtension(u.Extension, group.Name)
	}
	return nil
}

// checkName refuses a name that is new to a customer and would hide one of its groups or extensions, because the dial plan tries names
// first.
func (p *userDraft) checkName(old, u store.SIPUser) error {
	account, found := p.d.accounts.get(keyOf(u.AccountID))
	if !found || u.Username == old.Username && u.AccountID == old.AccountID {
		return nil
	}
	if err := p.d.checkUserDomain(old, u, account.CustomerID); err != nil {
		return err
	}
	name := u.LocalName()
	k := key{string(account.CustomerID), strings.ToLower(name)}
	group, taken := firstOf(p.groupsByName.rows(k))
	if len(name) <= store.MaxExtension && strings.Trim(name, "0123456789") == "" {
		if !taken {
			group, taken = firstOf(p.groupsByExtension.rows(k))
		}
		if other, found := firstOf(p.byExtension.rows(k)); found && other.Address() != old.Address() {
			return refusal.Mark(
				fmt.Errorf("%w: %s is the extension of the SIP user %s; choose another name", store.ErrConflict, name, other.Username),
				"username", "taken-by", "name", cmp.Or(other.Name, other.LocalName()))
		}
	}
	if taken {
		return refusal.Mark(fmt.Errorf("%w: %s leads to the group %s; choose another name", store.ErrConflict, name, group.Name),
			"username", "taken-by", "name", group.Name)
	}
	return nil
}

// checkNumber refuses a new caller ID that is no access number of the user's customer. An unchanged one passes, so that a number
// which has gone to another customer does not block a password change.
func (p *userDraft) checkNumber(old, u store.SIPUser) error {
	if u.Number == "" || u.Number == old.Number {
		return nil
	}
	account, _ := p.d.accounts.get(keyOf(u.AccountID))
	n, _ := firstOf(p.d.byNumber.rows(key{u.Number}))
	owner := n.CustomerID
	if owner == "" && n.RoomID != "" {
		room, _ := p.d.rooms.get(keyOf(n.RoomID))
		owner = room.CustomerID
	}
	if owner == "" || owner != account.CustomerID {
		return refusal.Mark(fmt.Errorf("%w number %s: write one of the customer's own access numbers", store.ErrInvalid, u.Number),
			"number", "own-number")
	}
	return nil
}
