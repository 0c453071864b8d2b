package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type callbackResource struct {
	store interface {
		lookups
		store.Callbacks
	}
	country telephone.Country
	now     func() time.Time
}

func registerCallbacks(s *server) {
	h := callbackResource{store: s.Store, country: s.Country, now: s.now}
	register(s, endpoint{method: http.MethodGet, path: "/callbacks", id: "list-callbacks", tag: "Calls",
		summary: "List the phones enabled for callback", access: auth.Reader}, withScope(h.listCallbacks))
	register(s, endpoint{method: http.MethodPut, path: "/callbacks/{number}", id: "put-callback", tag: "Calls",
		summary: "Enable callback for a phone",
		doc: "A callback is triggered by a call to a callback number, or on the page /callback. A customer's own callback numbers serve " +
			"all its phones. Shared ones serve only phones that an operator has added, which grants them.",
		access: auth.Manager, errors: []int{http.StatusConflict}}, h.putCallback)
	register(s, endpoint{method: http.MethodDelete, path: "/callbacks/{number}", id: "remove-callback", tag: "Calls",
		summary: "Disable callback for a phone", access: auth.Manager, status: http.StatusNoContent,
		errors: []int{http.StatusNotFound, http.StatusConflict}}, withScope(h.removeCallback))
}

func callbackView(p store.CallbackPhone) v1.Callback {
	return v1.Callback{Number: p.Number, CustomerID: string(p.CustomerID), AccountID: string(p.AccountID), To: p.To, PIN: p.PIN != "",
		Granted: !p.Ungranted, CreatedAt: p.CreatedAt}
}

// Telephone is a number in a path.
type Telephone struct {
	Number string `path:"number" maxLength:"64" doc:"In any common notation, with the country code" example:"+49 89 123456"`
}

func (h callbackResource) listCallbacks(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.Callback]], error) {
	page := in.page()
	page.Search = in.searchNumbers(h.country)
	rows, err := h.store.ListCallbackPhones(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := pageOf(page, rows, store.CallbackPhone.Cursor, callbackView)
	return out, named(ctx, h.store, out.Body.Items, func(c *v1.Callback) []label {
		return []label{{c.CustomerID, &c.CustomerName}, {c.AccountID, &c.AccountName}}
	})
}

func (h callbackResource) putCallback(ctx context.Context, in *struct {
	Telephone
	Body v1.PutCallback
}) (*reply[v1.Callback], error) {
	account, err := accountIn(ctx, h.store, in.Body.Account)
	if err != nil {
		return nil, err
	}
	p := store.CallbackPhone{CustomerID: account.CustomerID, AccountID: account.ID, CreatedAt: h.now()}
	p.Ungranted = auth.CallerOf(ctx).Role != store.TokenOperator
	if p.Number, err = h.country.Typed(in.Number); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	if in.Body.To != "" {
		if p.To, err = h.country.Typed(in.Body.To); err != nil {
			return nil, problem.New(http.StatusUnprocessableEntity, "to: %s", err)
		}
	}
	if in.Body.PIN != "" {
		hash, err := bcrypt.GenerateFromPassword([]byte(in.Body.PIN), bcrypt.DefaultCost)
		if err != nil {
			return nil, fmt.Errorf("hash the PIN: %w", err)
		}
		p.PIN = string(hash)
	} else if in.Body.KeepPIN {
		old, err := h.store.CallbackPhone(ctx, store.Scope{CustomerID: p.CustomerID}, p.Number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		p.PIN = old.PIN
	}
	if err := h.store.PutCallbackPhone(ctx, p); err != nil {
		return nil, err
	}
	if p, err = h.store.CallbackPhone(ctx, store.Scope{CustomerID: p.CustomerID}, p.Number); err != nil { // an earlier grant has stayed
		return nil, err
	}
	return &reply[v1.Callback]{callbackView(p)}, nil
}

func (h callbackResource) removeCallback(ctx context.Context, scope store.Scope, in *struct {
	Telephone
	Tenant
}) (*struct{}, error) {
	number, err := h.country.Typed(in.Number)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	return nil, h.store.DeleteCallbackPhone(ctx, scope, number)
}
