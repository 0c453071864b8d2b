package replica

import (
	"context"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

func (r *Reader) SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error) {
	q := query{kind: "extension", keys: [3]string{string(c), extension}}
	return readKept(ctx, r, users, q, func(ctx context.Context, s Reads) (store.SIPUser, error) {
		return s.SIPUserByExtension(ctx, c, extension)
	})
}

func (r *Reader) SIPUsersOf(ctx context.Context, sc store.Scope, p store.Page) ([]store.SIPUser, error) {
	return read(ctx, r, anyOf[[]store.SIPUser]("sip_user"), func(ctx context.Context, s Reads) ([]store.SIPUser, error) {
		return s.SIPUsersOf(ctx, sc, p)
	})
}

func (r *Reader) SearchSIPUsers(ctx context.Context, search store.UserSearch) ([]store.SIPUser, error) {
	return read(ctx, r, anyOf[[]store.SIPUser]("sip_user"), func(ctx context.Context, s Reads) ([]store.SIPUser, error) {
		return s.SearchSIPUsers(ctx, search)
	})
}

func (r *Reader) Office(ctx context.Context, c store.CustomerID) (store.Office, error) {
	return read(ctx, r, anyOf[store.Office]("office"), func(ctx context.Context, s Reads) (store.Office, error) { return s.Office(ctx, c) })
}

func (r *Reader) Group(ctx context.Context, c store.CustomerID, key string) (store.Group, error) {
	q := query{kind: "group", keys: [3]string{string(c), key}}
	return readKept(ctx, r, anyOf[store.Group]("call_group"), q, func(ctx context.Context, s Reads) (store.Group, error) {
		return s.Group(ctx, c, key)
	})
}

func (r *Reader) FindGroups(ctx context.Context, sc store.Scope, key string) ([]store.Group, error) {
	return read(ctx, r, anyOf[[]store.Group]("call_group"), func(ctx context.Context, s Reads) ([]store.Group, error) {
		return s.FindGroups(ctx, sc, key)
	})
}

func (r *Reader) ListGroups(ctx context.Context, sc store.Scope, p store.Page) ([]store.Group, error) {
	return read(ctx, r, anyOf[[]store.Group]("call_group"), func(ctx context.Context, s Reads) ([]store.Group, error) {
		return s.ListGroups(ctx, sc, p)
	})
}

func (r *Reader) CallLink(ctx context.Context, id store.CallLinkID) (store.CallLink, error) {
	if r.replica.revocations.has(revision.CallLink, string(id)) {
		return store.CallLink{}, errRevoked
	}
	return read(ctx, r, callLinks, func(ctx context.Context, s Reads) (store.CallLink, error) { return s.CallLink(ctx, id) })
}
