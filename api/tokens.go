package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type tokenResource struct {
	store interface {
		lookups
		store.Tokens
	}
	country telephone.Country
	now     func() time.Time
	drafts  drafter
}

func registerTokens(s *server) {
	h := tokenResource{store: s.Store, country: s.Country, now: s.now, drafts: newDrafter(s)}
	register(s, endpoint{method: http.MethodGet, path: "/tokens", id: "list-tokens", tag: "Tokens",
		summary: "List API tokens", access: auth.Operator}, withScope(h.listTokens))
	register(s, endpoint{method: http.MethodPost, path: "/tokens", id: "add-token", tag: "Tokens",
		summary: "Add an API token", doc: "Only this response contains its secret.",
		access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addToken)
	register(s, endpoint{method: http.MethodPatch, path: "/tokens/{token}", id: "edit-token", tag: "Tokens",
		summary: "Change an API token's name, expiry, customers or ceiling", access: auth.Operator, errors: []int{http.StatusNotFound}}, h.editToken)
	register(s, endpoint{method: http.MethodDelete, path: "/tokens/{token}", id: "remove-token", tag: "Tokens",
		summary: "Remove an API token", doc: "The audio streams that it has started end.", access: auth.Operator,
		errors: []int{http.StatusNotFound}}, h.removeToken)
}

func tokenView(t store.APIToken) v1.Token {
	return v1.Token{ID: string(t.ID), Name: t.Name, Role: string(t.Role), CustomerID: string(t.CustomerID),
		AccountID: string(t.AccountID), CustomerIDs: customerIDs(t.Customers), Ceiling: ceilingView(t.Ceiling), CreatedAt: t.CreatedAt,
		ExpiresAt: t.ExpiresAt}
}

// customerIDs returns nil for the empty set.
func customerIDs(set store.CustomerSet) *[]string {
	var ids []string
	for _, id := range set.IDs() {
		ids = append(ids, string(id))
	}
	if ids == nil {
		return nil
	}
	return &ids
}

func (h tokenResource) listTokens(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.Token]], error) {
	rows, err := h.store.TokensOf(ctx, scope, in.page())
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(t store.APIToken) string { return string(t.ID) }, tokenView)
	return out, named(ctx, h.store, out.Body.Items, tokenLabels)
}

func (h tokenResource) addToken(ctx context.Context, in *struct{ Body v1.NewToken }) (*reply[v1.TokenSecret], error) {
	b := in.Body
	if !b.ExpiresAt.IsZero() && !b.ExpiresAt.After(h.now()) {
		return nil, problem.New(http.StatusUnprocessableEntity, "expiresAt %s must be in the future", b.ExpiresAt)
	}
	secret := auth.NewTokenSecret(store.TokenRole(b.Role))
	t := store.APIToken{ID: store.NewTokenID(), Name: b.Name, Hash: auth.HashToken(secret), Role: store.TokenRole(b.Role),
		CustomerID: store.CustomerID(b.CustomerID), CreatedAt: h.now(), ExpiresAt: b.ExpiresAt}
	if err := cmp.Or(h.limitToken(ctx, &t, b), setCeiling(h.country, &t, b.Ceiling)); err != nil {
		return nil, err
	}
	if err := h.store.CreateToken(ctx, t); err != nil {
		return nil, problem.Reference(err, "customer "+b.CustomerID)
	}
	return &reply[v1.TokenSecret]{v1.TokenSecret{Token: tokenView(t), Secret: secret}}, nil
}

// limitToken gives a new token the account or the customers of a request, and checks that the caller may grant them.
func (h tokenResource) limitToken(ctx context.Context, t *store.APIToken, b v1.NewToken) (err error) {
	scope := auth.CallerOf(ctx).Scope
	if scope.CustomerID != "" && (t.Role == store.TokenOperator || t.Role == store.TokenReseller) {
		return problem.New(http.StatusForbidden, "only an operator can grant the role %s; choose customer, readonly or account", t.Role)
	}
	if t.CustomerID != "" && !scope.Covers(t.CustomerID, "") {
		return problem.Reference(store.ErrNotFound, "customer "+b.CustomerID)
	}
	if b.Account != "" {
		a, err := accountIn(ctx, h.store, b.Account)
		if err != nil {
			return err
		}
		if t.CustomerID != "" && t.CustomerID != a.CustomerID {
			return problem.New(http.StatusUnprocessableEntity, "account %q belongs to another customer; omit customerId", a.Name)
		}
		t.CustomerID, t.AccountID = a.CustomerID, a.ID
	}
	if b.Customers != nil && len(*b.Customers) > 0 {
		t.Customers, err = customerSet(ctx, h.drafts, *b.Customers)
	}
	return err
}

// customerSet finds the customers that a body lists by id or name.
func customerSet(ctx context.Context, drafter drafter, names []string) (set store.CustomerSet, err error) {
	ids := make([]store.CustomerID, len(names))
	err = drafter.run(ctx, func(ctx context.Context, d *draft) (failed error) {
		for i, name := range names { // to the end, so that the draft reads all in one round trip
			var err error
			ids[i], err = customerIn(ctx, d, name)
			failed = cmp.Or(failed, err)
		}
		return failed
	})
	return store.NewCustomerSet(ids...), err
}

// visibleToken finds a token that the caller may change. A reseller finds neither sessions nor the tokens of resellers.
func (h tokenResource) visibleToken(ctx context.Context, id string) (store.APIToken, error) {
	t, err := h.store.Token(ctx, store.TokenID(id))
	scope := auth.CallerOf(ctx).Scope
	if errors.Is(err, store.ErrNotFound) || err == nil && scope.CustomerID != "" && (t.PersonID != "" || !scope.Covers(t.CustomerID, "")) {
		return store.APIToken{}, fmt.Errorf("API token %s: %w", id, store.ErrNotFound)
	}
	return t, err
}

func tokenLabels(t *v1.Token) []label {
	labels := []label{{t.CustomerID, &t.CustomerName}, {t.AccountID, &t.AccountName}}
	if t.CustomerIDs == nil {
		return labels
	}
	names := make([]string, len(*t.CustomerIDs))
	t.CustomerNames = &names
	for i, id := range *t.CustomerIDs {
		labels = append(labels, label{id, &names[i]})
	}
	return labels
}

func (h tokenResource) editToken(ctx context.Context, in *struct {
	Token string `path:"token" maxLength:"64"`
	Body  v1.TokenEdit
}) (*reply[v1.Token], error) {
	t, err := h.visibleToken(ctx, in.Token)
	if err != nil {
		return nil, err
	}
	set(&t.Name, in.Body.Name)
	if err := setCeiling(h.country, &t, in.Body.Ceiling); err != nil {
		return nil, err
	}
	if in.Body.Customers != nil {
		if t.Customers, err = customerSet(ctx, h.drafts, *in.Body.Customers); err != nil {
			return nil, err
		}
	}
	if at := in.Body.ExpiresAt; at != nil {
		if !at.After(h.now()) {
			return nil, problem.New(http.StatusUnprocessableEntity, "expiresAt %s must be in the future; to revoke the token now, remove it", at)
		}
		t.ExpiresAt = at.UTC()
	}
	if err := h.store.UpdateToken(ctx, t); err != nil {
		return nil, err
	}
	return answerNamed(ctx, h.store, tokenView(t), tokenLabels)
}

func (h tokenResource) removeToken(ctx context.Context, in *struct {
	Token string `path:"token" maxLength:"64"`
}) (*empty, error) {
	if auth.CallerOf(ctx).Scope.CustomerID != "" {
		if _, err := h.visibleToken(ctx, in.Token); err != nil {
			return nil, err
		}
	}
	return &empty{}, h.store.DeleteToken(ctx, store.TokenID(in.Token))
}

// Tokens stores API tokens.
type Tokens interface {
	CreateToken(ctx context.Context, t store.APIToken) error
}

// MakeOperatorToken creates an operator's token and returns its secret. It is for the first token, which the API cannot create.
func MakeOperatorToken(ctx context.Context, s Tokens, name string, now time.Time) (secret string, err error) {
	secret = auth.NewSecret()
	ctx = store.WithAuditor(ctx, newAuditor(snapshotOf, func() store.TrailEntry {
		return store.TrailEntry{ID: store.NewTrailID(), At: now.UTC(), By: store.Author{Name: "conclave init"}, Operation: "add-token"}
	}))
	token := store.APIToken{ID: store.NewTokenID(), Name: name, Hash: auth.HashToken(secret), Role: store.TokenOperator,
		CreatedAt: now.UTC()}
	return secret, s.CreateToken(ctx, token)
}
