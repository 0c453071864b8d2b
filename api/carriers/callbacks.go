package carriers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type callbackResource struct {
	store interface {
		lookup.Store
		store.Callbacks
	}
	country telephone.Country
	now     func() time.Time
}

func registerCallbacks(s *rest.Server) {
	h := callbackResource{store: s.Store, country: s.Country, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/callbacks", ID: "list-callbacks", Tag: "Calls",
		Summary: "List the phones enabled for callback", Access: auth.Reader}, rest.WithScope(h.listCallbacks))
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/callbacks/{number}", ID: "put-callback", Tag: "Calls",
		Summary: "Enable callback for a phone",
		Doc: "A callback is triggered by a call to a callback number, or on the page /callback. A customer's own callback numbers serve " +
			"all its phones. Shared ones serve only phones that an operator has added, which grants them.",
		Access: auth.Manager, Errors: []int{http.StatusConflict}}, h.putCallback)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/callbacks/{number}", ID: "remove-callback", Tag: "Calls",
		Summary: "Disable callback for a phone", Access: auth.Manager, Status: http.StatusNoContent,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, rest.WithScope(h.removeCallback))
}

func CallbackView(p store.CallbackPhone) v1.Callback {
	return v1.Callback{Number: p.Number, CustomerID: string(p.CustomerID), AccountID: string(p.AccountID), To: p.To, PIN: p.PIN != "",
		Granted: !p.Ungranted, CreatedAt: p.CreatedAt}
}

// Telephone is a number in a path.
type Telephone struct {
	Number string `path:"number" maxLength:"64" doc:"In any common notation, with the country code" example:"+49 89 123456"`
}

func (h callbackResource) listCallbacks(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Callback]], error) {
	page := in.Page()
	page.Search = in.TextOrNumber(h.country)
	rows, err := h.store.ListCallbackPhones(ctx, scope, page)
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(page, rows, store.CallbackPhone.Cursor, CallbackView)
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, func(c *v1.Callback) []lookup.Label {
		return []lookup.Label{{ID: c.CustomerID, Name: &c.CustomerName}, {ID: c.AccountID, Name: &c.AccountName}}
	})
}

func (h callbackResource) putCallback(ctx context.Context, in *struct {
	Telephone
	Body v1.PutCallback
}) (*rest.Reply[v1.Callback], error) {
	account, err := lookup.AccountIn(ctx, h.store, in.Body.Account)
	if err != nil {
		return nil, err
	}
	p := store.CallbackPhone{CustomerID: account.CustomerID, AccountID: account.ID, CreatedAt: h.now()}
	p.Ungranted = auth.CallerOf(ctx).Role != store.TokenOperator || in.Body.Granted != nil && !*in.Body.Granted
	if p.Number, err = h.country.Typed(in.Number); err != nil {
		return nil, refusal.From(problem.New(http.StatusUnprocessableEntity, "number: %s", err), "number", err)
	}
	if in.Body.To != "" {
		if p.To, err = h.country.Typed(in.Body.To); err != nil {
			return nil, refusal.From(problem.New(http.StatusUnprocessableEntity, "to: %s", err), "to", err)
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
	return &rest.Reply[v1.Callback]{Body: CallbackView(p)}, nil
}

func (h callbackResource) removeCallback(ctx context.Context, scope store.Scope, in *struct {
	Telephone
	rest.Tenant
}) (*struct{}, error) {
	number, err := h.country.Typed(in.Number)
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "number: %s", err)
	}
	return nil, h.store.DeleteCallbackPhone(ctx, scope, number)
}
