package sqlstore

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// userDraft is the part of a draft for SIP users.
type userDraft struct {
	d     *draft
	users *table[store.SIPUser]
}

func newUserDraft(d *draft) *userDraft {
	t := newTable(d, sipUsers, userColumns, scanUser, "realm, username", func(u store.SIPUser) key { return key{u.Realm, u.Username} })
	t.values = func(u store.SIPUser) []any { return []any{u.Realm, u.Username, u.AccountID, u.HA1MD5, u.HA1SHA256} }
	return &userDraft{d, t}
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
	var before any
	if old, found := p.users.get(key{u.Realm, u.Username}); found {
		before = old
	}
	if err := p.d.needAccount(u.AccountID); err != nil {
		return failed(err, "put SIP user %q", u.Username)
	}
	p.users.put(u)
	p.d.record(ctx, before, u, sipUsers, u.Username)
	return nil
}

func (p *userDraft) RenameSIPUser(ctx context.Context, username string, u store.SIPUser) error {
	if err := u.Validate(); err != nil {
		return failed(err, "rename SIP user")
	}
	old, found := p.users.get(key{u.Realm, username})
	_, taken := p.users.get(key{u.Realm, u.Username})
	err := p.d.needAccount(u.AccountID)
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
	p.users.put(u)
	p.d.record(ctx, old, u, sipUsers, username, u.Username)
	return nil
}
