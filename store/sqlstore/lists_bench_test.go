package sqlstore

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/populate"
)

// lists are the queries behind the portal and the CLI. By default they use customer, account and room number seven.
var lists = []struct {
	name string
	ask  func(context.Context, *Store) error
}{
	{"RoomByName", func(ctx context.Context, s *Store) error {
		_, err := s.RoomsNamed(ctx, store.Scope{}, populate.Name(populate.Room, 7), store.Page{})
		return err
	}},
	{"NoRoomByName", func(ctx context.Context, s *Store) error {
		_, err := s.RoomsNamed(ctx, store.Scope{}, "nothing", store.Page{})
		return err
	}},
	{"CustomerByName", func(ctx context.Context, s *Store) error {
		_, err := s.CustomersNamed(ctx, store.Scope{}, populate.Name(populate.Customer, 7))
		return err
	}},
	{"TariffByName", func(ctx context.Context, s *Store) error {
		_, err := s.TariffNamed(ctx, populate.Name(populate.Tariff, 7))
		return err
	}},
	{"Rooms", func(ctx context.Context, s *Store) error { _, err := s.ListRooms(ctx, seven, store.Page{}); return err }},
	{"AccessNumbers", func(ctx context.Context, s *Store) error {
		_, err := s.ListAccessNumbers(ctx, seven, store.Page{})
		return err
	}},
	{"CodeSpaces", func(ctx context.Context, s *Store) error {
		_, err := s.CodeSpaces(ctx, seven.CustomerID, "")
		return err
	}},
	{"RunningConferences", func(ctx context.Context, s *Store) error {
		_, err := s.ListConferences(ctx, store.Scope{}, "", false, store.Page{Newest: true})
		return err
	}},
	{"NewestCalls", func(ctx context.Context, s *Store) error {
		_, _, err := s.SearchCalls(ctx, store.Scope{}, store.CallFilter{From: time.Now().Add(-70 * time.Minute)}, store.Page{Newest: true})
		return err
	}},
	{"CallsOfCustomer", func(ctx context.Context, s *Store) error {
		_, _, err := s.SearchCalls(ctx, seven, store.CallFilter{}, store.Page{})
		return err
	}},
	{"CallsOfNumber", search(store.Scope{}, store.CallFilter{Number: []string{populate.Number(7)}})},
	{"CallsOfPartOfNumber", search(store.Scope{}, store.CallFilter{Number: []string{"0077"}})},
	{"CallsOfNoNumber", search(store.Scope{}, store.CallFilter{Number: []string{"99999999"}})},
	{"CallsOfRoom", search(store.Scope{}, store.CallFilter{Room: store.RoomID(populate.ID(populate.Room, 7))})},
	{"LostCalls", search(store.Scope{}, store.CallFilter{Causes: []store.ReleaseCause{store.CauseLost, store.CauseNodeFailure}})},
	{"CallsOfCustomerAndNumber", search(seven, store.CallFilter{Number: []string{populate.Number(7)}})},
	{"Ledger", func(ctx context.Context, s *Store) error {
		_, err := s.ListEntries(ctx, seven, store.AccountID(populate.ID(populate.Account, 7)), store.Page{})
		return err
	}},
	{"UsageOfCustomer", func(ctx context.Context, s *Store) error {
		_, err := s.ListXDRs(ctx, seven, store.XDRFilter{}, store.Page{})
		return err
	}},
	{"NewUsageOfCustomer", func(ctx context.Context, s *Store) error {
		_, err := s.NewXDRs(ctx, seven, store.XDRFilter{}, store.Page{})
		return err
	}},
	{"NewUsageOfAccount", func(ctx context.Context, s *Store) error {
		_, err := s.NewXDRs(ctx, seven, store.XDRFilter{AccountID: store.AccountID(populate.ID(populate.Account, 7))}, store.Page{})
		return err
	}},
	{"NewUsageOfRoom", func(ctx context.Context, s *Store) error {
		_, err := s.NewXDRs(ctx, seven, store.XDRFilter{RoomID: store.RoomID(populate.ID(populate.Room, 7))}, store.Page{})
		return err
	}},
}

func search(sc store.Scope, f store.CallFilter) func(context.Context, *Store) error {
	return func(ctx context.Context, s *Store) error {
		_, _, err := s.SearchCalls(ctx, sc, f, store.Page{Newest: true})
		return err
	}
}

var seven = store.Scope{CustomerID: store.CustomerID(populate.ID(populate.Customer, 7))}

// BenchmarkLists shows whether lists take longer in a larger database.
func BenchmarkLists(b *testing.B) {
	for name, dsn := range databases {
		b.Run(name, func(b *testing.B) {
			var stores [2]*Store
			for i, rooms := range populate.Sizes(b) {
				dsn := dsn(b)
				populate.Fill(b, dsn, rooms)
				stores[i] = openMigrated(b, dsn)
			}
			for _, l := range lists {
				b.Run(l.name, func(b *testing.B) {
					populate.Compare(b, func() error { return l.ask(b.Context(), stores[0]) }, func() error { return l.ask(b.Context(), stores[1]) })
				})
			}
		})
	}
}
