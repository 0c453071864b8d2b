package sqlstore

import (
	"context"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/populate"
)

// BenchmarkSearch reads a page of the portal's lists, each of CONCLAVE_BENCH_ROOMS rows. A search that finds nothing reads them all.
func BenchmarkSearch(b *testing.B) {
	rows := populate.Sizes(b)[1]
	for name, create := range databases {
		b.Run(name, func(b *testing.B) {
			dsn := create(b)
			populate.FillWithoutRecords(b, dsn, rows)
			s := openMigrated(b, dsn)
			var operator store.Scope
			conferences := func(ctx context.Context, sc store.Scope, p store.Page) ([]store.Conference, error) {
				return s.ListConferences(ctx, sc, "", true, p)
			}
			late := func(k populate.Kind) string { return populate.ID(k, rows*9/10) }
			benchmarkList(b, "Customers", s.ListCustomers, operator, late(populate.Customer))
			benchmarkList(b, "Accounts", s.ListAccounts, operator, late(populate.Account))
			benchmarkList(b, "Rooms", s.ListRooms, operator, late(populate.Room))
			benchmarkList(b, "Numbers", s.ListAccessNumbers, operator, late(populate.AccessNumber))
			benchmarkList(b, "SIPUsers", s.SIPUsersOf, operator, "user "+populate.Number(rows*9/10)+"@realm")
			benchmarkList(b, "Conferences", conferences, operator, late(populate.Conference))
			benchmarkList(b, "RoomsOfCustomer", s.ListRooms, seven, "")
			benchmarkList(b, "NumbersOfCustomer", s.ListAccessNumbers, seven, "")
			benchmarkList(b, "SIPUsersOfCustomer", s.SIPUsersOf, seven, "")
		})
	}
}

func benchmarkList[T any](b *testing.B, name string, list func(context.Context, store.Scope, store.Page) ([]T, error),
	sc store.Scope, late string) {
	for _, c := range []struct{ name, after, search string }{
		{"FirstPage", "", ""}, {"LatePage", late, ""}, {"ManyMatches", "", "77"},
		{"NoMatch", "", "nothing"}, {"NoMatchCyrillic", "", "Совещание"},
	} {
		b.Run(name+"/"+c.name, func(b *testing.B) {
			for b.Loop() {
				if _, err := list(b.Context(), sc, store.Page{After: c.after, Limit: 50, Search: store.NewSearch(c.search)}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
