package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type tokenResource struct {
	store interface {
		lookup.Store
		store.Tokens
	}
	country telephone.Country
	now     func() time.Time
	drafts  drafts.Drafter
}

func registerTokens(s *rest.Server) {
	h := tokenResource{store: s.Store, country: s.Country, now: s.Now, drafts: drafts.New(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/tokens", ID: "list-tokens", Tag: "Tokens",
		Summary: "List API tokens", Access: auth.Operator}, rest.WithScope(h.listTokens))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/tokens", ID: "add-token", Tag: "Tokens",
		Summary: "Add an API token", Doc: "Only this response contains its secret.",
		Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.addToken)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/tokens/{token}", ID: "edit-token", Tag: "Tokens",
		Summary: "Change an API token's name, expiry, customers or ceiling", Access: auth.Operator, Errors: []int{http.StatusNotFound}},
		h.editToken)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/tokens/{token}", ID: "remove-token", Tag: "Tokens",
		Summary: "Remove an API token", Doc: "The audio streams that it has started end.", Access: auth.Operator,
		Errors: []int{http.StatusNotFound}}, h.removeToken)
}

func TokenView(t store.APIToken) v1.Token {
	return v1.Token{ID: string(t.ID), Name: t.Name, Role: string(t.Role), CustomerID: string(t.CustomerID),
		AccountID: string(t.AccountID), CustomerIDs: customerIDs(t.Customers), Ceiling: accounts.CeilingView(t.Ceiling), CreatedAt: t.CreatedAt,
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
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Token]], error) {
	rows, err := h.store.TokensOf(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(t store.APIToken) string { return string(t.ID) }, TokenView)
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, tokenLabels)
}

func (h tokenResource) addToken(ctx context.Context, in *struct{ Body v1.NewToken }) (*rest.Reply[v1.TokenSecret], error) {
	b := in.Body
	if !b.ExpiresAt.IsZero() && !b.ExpiresAt.After(h.now()) {
		return nil, problem.New(http.StatusUnprocessableEntity, "expiresAt %s must be in the future", b.ExpiresAt)
	}
	secret := auth.NewTokenSecret(store.TokenRole(b.Role))
	t := store.APIToken{ID: store.NewTokenID(), Name: b.Name, Hash: auth.HashToken(secret), Role: store.TokenRole(b.Role),
		CustomerID: store.CustomerID(b.CustomerID), CreatedAt: h.now(), ExpiresAt: b.ExpiresAt}
	if err := cmp.Or(h.limitToken(ctx, &t, b), accounts.SetCeiling(h.country, &t, b.Ceiling)); err != nil {
		return nil, err
	}
	if err := h.store.CreateToken(ctx, t); err != nil {
		return nil, problem.Reference(err, "customer "+b.CustomerID)
	}
	return &rest.Reply[v1.TokenSecret]{Body: v1.TokenSecret{Token: TokenView(t), Secret: secret}}, nil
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
		a, err := lookup.AccountIn(ctx, h.store, b.Account)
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
func customerSet(ctx context.Context, drafter drafts.Drafter, names []string) (set store.CustomerSet, err error) {
	ids := make([]store.CustomerID, len(names))
	err = drafter.Run(ctx, func(ctx context.Context, d *drafts.Draft) (failed error) {
		for i, name := range names { // to the end, so that the draft reads all in one round trip
			var err error
			ids[i], err = lookup.CustomerIn(ctx, d, name)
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

func tokenLabels(t *v1.Token) []lookup.Label {
	labels := []lookup.Label{{ID: t.CustomerID, Name: &t.CustomerName}, {ID: t.AccountID, Name: &t.AccountName}}
	if t.CustomerIDs == nil {
		return labels
	}
	names := make([]string, len(*t.CustomerIDs))
	t.CustomerNames = &names
	for i, id := range *t.CustomerIDs {
		labels = append(labels, lookup.Label{ID: id, Name: &names[i]})
	}
	return labels
}

func (h tokenResource) editToken(ctx context.Context, in *struct {
	Token string `path:"token" maxLength:"64"`
	Body  v1.TokenEdit
}) (*rest.Reply[v1.Token], error) {
	t, err := h.visibleToken(ctx, in.Token)
	if err != nil {
		return nil, err
	}
	fields.Apply(&t.Name, in.Body.Name)
	if err := accounts.SetCeiling(h.country, &t, in.Body.Ceiling); err != nil {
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
	return lookup.Labelled(ctx, h.store, TokenView(t), tokenLabels)
}

func (h tokenResource) removeToken(ctx context.Context, in *struct {
	Token string `path:"token" maxLength:"64"`
}) (*rest.Empty, error) {
	if auth.CallerOf(ctx).Scope.CustomerID != "" {
		if _, err := h.visibleToken(ctx, in.Token); err != nil {
			return nil, err
		}
	}
	return &rest.Empty{}, h.store.DeleteToken(ctx, store.TokenID(in.Token))
}

// Tokens stores API tokens.
type Tokens interface {
	CreateToken(ctx context.Context, t store.APIToken) error
}
