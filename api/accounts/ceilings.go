package accounts

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// CeilingView returns nil for a token without a ceiling.
func CeilingView(c store.Ceiling) *v1.Ceiling {
	if c.IsZero() {
		return nil
	}
	return &v1.Ceiling{To: c.To, PerMinute: c.Price, AtOnce: c.AtOnce, ADay: c.ADay, CreditLimit: c.CreditLimit,
		MaxCallSeconds: int(c.MaxCallTime / time.Second)}
}

// SetCeiling replaces a token's ceiling, unless none is given.
func SetCeiling(country telephone.Country, t *store.APIToken, given *v1.Ceiling) error {
	if given == nil {
		return nil
	}
	to, err := readPrefixes(country, "ceiling.to", given.To)
	t.Ceiling = store.Ceiling{To: to, Price: given.PerMinute, AtOnce: given.AtOnce, ADay: given.ADay, CreditLimit: given.CreditLimit,
		MaxCallTime: time.Duration(given.MaxCallSeconds) * time.Second}
	return err
}

// checkCeiling refuses a change of an account that raises a limit above the caller's ceiling.
func checkCeiling(ctx context.Context, country telephone.Country, before, after store.Account) error {
	limit := auth.CallerOf(ctx).Ceiling.Exceeded(before, after, country.DomesticCodes())
	if limit != "" && !fault.Planted(fault.CeilingIgnored) {
		return problem.New(http.StatusForbidden, "this exceeds the reseller's ceiling (%s); only an operator can raise it", limit)
	}
	return nil
}

// readPrefixes reads allowed destinations as people type them.
func readPrefixes(country telephone.Country, field string, typed []string) (prefixes []string, err error) {
	for _, text := range typed {
		prefix := store.AnyNumber
		if text != store.AnyNumber {
			if prefix, err = country.Prefix(text); err != nil {
				return nil, problem.New(http.StatusUnprocessableEntity, "%s: %s", field, err)
			}
		}
		prefixes = append(prefixes, prefix)
	}
	return prefixes, nil
}
