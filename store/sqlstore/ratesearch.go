package sqlstore

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/conclave-voice/conclave/store"
)

func (s *Store) FindRates(ctx context.Context, f store.RateFilter, last store.Rate, limit int) ([]store.Rate, error) {
	where := "tariff_id = $1 AND (service, prefix, begins_at) > ($2, $3, $4)"
	args := []any{last.TariffID, last.Service, last.Prefix, micros(last.From), limit}
	if f.Service != "" {
		args = append(args, f.Service)
		where += fmt.Sprintf(" AND service = $%d", len(args))
	}
	if f.Service != "" && f.Service == last.Service { // else the scan would begin with the service's first rate
		where += " AND prefix >= $3"
	}
	if f.Below != "" {
		args = append(args, f.Below)
		where += fmt.Sprintf(" AND prefix < $%d", len(args))
	}
	if f.Digits != "" {
		var shorter string
		shorter, args = startsOf(f.Digits, args...)
		args = append(args, f.Digits+"%")
		where += fmt.Sprintf(" AND (%s OR prefix LIKE $%d)", shorter, len(args))
	}
	if f.Name != "" {
		name := searchableRateName(f.Name)
		if name == "" {
			return nil, nil
		}
		args = append(args, `%"search":"%`+name+"%")
		where += fmt.Sprintf(" AND terms LIKE $%d", len(args))
	}
	if !f.CurrentAt.IsZero() {
		args = append(args, micros(f.CurrentAt))
		where += fmt.Sprintf(` AND (begins_at > $%d OR terms NOT LIKE '%%"state":"removed"%%' AND begins_at = (
			SELECT MAX(begins_at) FROM tariff_rate begun
			WHERE begun.tariff_id = $1 AND begun.service = r.service AND begun.prefix = r.prefix AND begun.begins_at <= $%[1]d))`, len(args))
	}
	return all(ctx, s, fmt.Sprintf("search the rates of tariff %s", last.TariffID), scanRate,
		"SELECT "+rateColumns+" FROM tariff_rate r WHERE "+where+" ORDER BY service, prefix, begins_at LIMIT $5", args...)
}

// searchableRateName keeps the words of a name, in lower case and without accents. The databases fold case differently, and the
// result needs no escaping in JSON or in a LIKE pattern.
func searchableRateName(name string) string {
	plain := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsMark(r):
			return -1
		case unicode.IsLetter(r) || unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return ' '
	}, norm.NFKD.String(name))
	return strings.Join(strings.Fields(plain), " ")
}
