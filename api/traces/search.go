package traces

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/store"
)

// selectUser narrows a filter to the calls of a SIP user. An empty name selects all.
func (h callResource) selectUser(ctx context.Context, f *store.CallFilter, name string) error {
	if name = strings.TrimSpace(name); name == "" {
		return nil
	}
	user, customer, err := lookup.ReplicatedUser(ctx, h.store, h.realm, name)
	if err == nil {
		f.Involving = &store.OwnedUser{SIPUser: user, CustomerID: customer}
	}
	return err
}

// callIDHeader matches the name of the header, which people copy together with its value.
var callIDHeader = regexp.MustCompile(`(?i)^call-id\s*:\s*`)

// selectAny narrows a filter by whatever a complaint names.
func (h callResource) selectAny(ctx context.Context, scope store.Scope, f *store.CallFilter, text string) error {
	text = callIDHeader.ReplaceAllString(strings.TrimSpace(text), "")
	switch {
	case text == "":
		return nil
	case f.Involving != nil || len(f.Number) > 0 || f.Key != "":
		return problem.New(http.StatusUnprocessableEntity, "a search cannot be combined with a user, a number or a Call-ID; leave one out")
	}
	if err := h.selectUser(ctx, f, text); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if !isNumber(text) { // a caller chooses its Call-ID, and must not hide the calls of a number by that
		found, _, err := h.store.SearchCalls(ctx, scope, store.CallFilter{Key: text, ByOperator: f.ByOperator}, store.Page{Limit: 1})
		if err != nil || len(found) > 0 || uuid.Validate(text) == nil || isCallID(text) {
			f.Key = text
			return err
		}
	}
	f.Number = h.country.Sought(text)
	return nil
}

var (
	isNumber = regexp.MustCompile(`^[+(]*(\d[ ()./-]*){1,15}$`).MatchString
	// isCallID keeps an unknown "1234@host" from finding the numbers with these digits.
	isCallID = regexp.MustCompile(`^[^:+<]*@`).MatchString
)
