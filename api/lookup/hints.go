package lookup

import (
	"context"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// Hint is nearest.Hint among the objects that the caller may list. It reads them, so call it only after a lookup has failed.
func Hint(ctx context.Context, db store.NameLister, kind store.Named, typed string) string {
	names, _ := db.NamesOf(ctx, auth.CallerOf(ctx).Scope, kind) // the message is right without a hint too
	return nearest.Hint(typed, names)
}

// MemberHint is Hint among the users and groups of one of the caller's customers.
func MemberHint(ctx context.Context, db store.NameLister, c store.CustomerID, typed string) string {
	scope := store.Scope{CustomerID: c, AccountID: auth.CallerOf(ctx).Scope.AccountID}
	users, _ := db.NamesOf(ctx, scope, store.NamedUser)
	groups, _ := db.NamesOf(ctx, scope, store.NamedGroup)
	return nearest.Hint(typed, append(users, groups...))
}

// Missing returns the error for an object that a request names and that does not exist, with the nearest name.
func Missing(ctx context.Context, db store.NameLister, status int, kind store.Named, typed string) error {
	return refusal.Mark(problem.New(status,
		"%s %q not found%s; list the %[1]ss to check its id or name", kind, typed, Hint(ctx, db, kind, typed)),
		store.FieldPath(string(kind)), "unknown")
}
