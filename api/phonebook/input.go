package phonebook

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// Owner returns the customer of a new entry: the one that the request names, or else the caller's.
func Owner(ctx context.Context, d *drafts.Draft, idOrName string) (store.CustomerID, error) {
	if d.Cluster.Supports(membership.PhoneBooks) != nil { // its error names a node, which is not for customers
		err := problem.New(http.StatusConflict, "contacts and blocked callers need all nodes upgraded; try again after the upgrade")
		return "", refusal.Mark(err, "", "phone-book-upgrade")
	}
	if idOrName = cmp.Or(idOrName, string(auth.CallerOf(ctx).Scope.Customer())); idOrName == "" {
		return "", problem.New(http.StatusUnprocessableEntity, "the customer is missing; give its name or id")
	}
	return lookup.CustomerIn(ctx, d, idOrName)
}

// setText cleans a field's text, if the request has it.
func setText(field string, to, typed *string) error {
	return refusal.Mark(set(field, to, typed, store.CleanName), field, "plain-text")
}

// setNumber parses a field's number, if the request has it.
func setNumber(field string, to, typed *string, parse func(string) (string, error)) error {
	return refusal.Mark(set(field, to, typed, parse), field, "phone-number")
}

func set(field string, to, typed *string, parse func(string) (string, error)) (err error) {
	switch {
	case typed == nil:
	case strings.TrimSpace(*typed) == "":
		*to = ""
	case *typed != *to: // a node of another country may have stored it
		if *to, err = parse(*typed); err != nil {
			return problem.New(http.StatusUnprocessableEntity, "%s: %s", field, err)
		}
	}
	return nil
}
