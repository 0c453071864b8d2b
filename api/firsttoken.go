package api

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/api/audit"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/people"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/store"
)

// MakeOperatorToken creates an operator's token and returns its secret. It is for the first token, which the API cannot create.
func MakeOperatorToken(ctx context.Context, s people.Tokens, name string, now time.Time) (secret string, err error) {
	secret = auth.NewSecret()
	ctx = store.WithAuditor(ctx, rest.NewAuditor(audit.Snapshot, func() store.TrailEntry {
		return store.TrailEntry{ID: store.NewTrailID(), At: now.UTC(), By: store.Author{Name: "conclave init"}, Operation: "add-token"}
	}))
	token := store.APIToken{ID: store.NewTokenID(), Name: name, Hash: auth.HashToken(secret), Role: store.TokenOperator,
		CreatedAt: now.UTC()}
	return secret, s.CreateToken(ctx, token)
}
