package report

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/populate"
)

// BenchmarkMonth reads a month in which one account has all usage records. CONCLAVE_BENCH_ROOMS=10000 makes them 100,000.
func BenchmarkMonth(b *testing.B) {
	for name, database := range databases {
		b.Run(name, func(b *testing.B) {
			dsn, rooms := database(b), populate.Sizes(b)[1]
			populate.Fill(b, dsn, rooms)
			db, m := sqltest.Open(b, dsn), MonthOf(firstMonth, time.UTC)
			own := store.Scope{CustomerID: store.CustomerID(populate.ID(populate.Customer, 1))}
			run := func(name string, read func() (records int64, err error)) {
				b.Run(name, func(b *testing.B) {
					for b.Loop() {
						if n, err := read(); err != nil || n != int64(rooms*populate.RecordsPerRoom) {
							b.Fatalf("%d records, %v", n, err)
						}
					}
				})
			}
			revenue := func(byCustomer bool) func() (int64, error) {
				return func() (n int64, err error) {
					rows, err := MonthlyRevenue(b.Context(), db, store.Scope{}, m, byCustomer)
					for _, r := range rows {
						n += r.Records
					}
					return n, err
				}
			}
			const within = "%[1]d + (%[2]s - (SELECT MIN(%[2]s) FROM %[3]s))"
			execute(b, dsn, "UPDATE xdr SET ended_at = "+fmt.Sprintf(within, m.Start().UnixMicro(), "ended_at", "xdr"),
				"UPDATE ledger_entry SET at = "+fmt.Sprintf(within, m.Start().UnixMicro(), "at", "ledger_entry"))
			run("RevenueByCustomer", revenue(true))
			run("RevenueTotal", revenue(false))
			account := "account_id = '" + populate.ID(populate.Account, 1) + "'"
			execute(b, dsn, "UPDATE xdr SET "+account+", customer_id = '"+string(own.CustomerID)+"'", "UPDATE ledger_entry SET "+account)
			run("Statement", func() (int64, error) {
				s, err := NewStatement(b.Context(), db, own, m)
				if err != nil {
					return 0, err
				}
				return s.Totals[0].Lines[1].Count, nil
			})
			run("UsageByDay", func() (n int64, err error) {
				rows, err := db.UsageByTime(b.Context(), own, store.XDRFilter{From: m.Start(), To: m.End()})
				for _, r := range rows {
					n += r.Stays
				}
				return n, err
			})
		})
	}
}

func execute(b *testing.B, dsn string, statements ...string) {
	driver := "pgx"
	if path, is := strings.CutPrefix(dsn, "sqlite://"); is {
		driver, dsn = "sqlite", path
	}
	db, err := sql.Open(driver, dsn)
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	for _, s := range append(statements, "VACUUM", "ANALYZE") {
		if _, err := db.ExecContext(b.Context(), s); err != nil {
			b.Fatalf("%s: %v", s, err)
		}
	}
}
