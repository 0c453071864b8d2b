package sqlstore

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// Export calls write for each record that an erasure would reach, kind by kind. A record has a type of package store, or is a
// personal.Step or a personal.Recording. No connection is held during write.
func (d PersonalData) Export(ctx context.Context, s personal.Subject, until time.Time, write func(kind string, record any) error) error {
	for _, t := range recordTables {
		for after, more := []any(nil), t.load != nil; more; more = after != nil {
			found, next, err := personalScan{d.s, t, s, until, nil, d.pageSize}.page(ctx, after)
			if err != nil {
				return err
			}
			records, err := t.load(ctx, d.s, t, found)
			if err != nil {
				return err
			}
			for _, record := range records {
				if err := write(t.kind, record); err != nil {
					return err
				}
			}
			after = next
		}
	}
	return nil
}

// Uses returns the configuration that names a subject: at most limit rows of each table.
func (d PersonalData) Uses(ctx context.Context, s personal.Subject, limit int) (uses []personal.Use, err error) {
	for _, t := range configurationTables {
		for after, left := []any(nil), limit; left > 0; {
			found, next, err := personalScan{s: d.s, table: t, subject: s, limit: d.pageSize}.page(ctx, after)
			if err != nil {
				return nil, err
			}
			for _, row := range found[:min(len(found), left)] {
				uses = append(uses, personal.Use{Kind: t.kind, Name: row.label, Customer: row.customer})
			}
			if next == nil {
				break
			}
			after, left = next, left-len(found)
		}
	}
	return uses, nil
}

// FeatureCodes returns the codes of a customer's office. Without a customer, it returns each set of codes that any office has.
func (d PersonalData) FeatureCodes(ctx context.Context, c store.CustomerID) (distinct []personal.Codes, err error) {
	var w where
	w.is(`settings LIKE '%"Codes"%'`)
	named(&w, "customer_id", c)
	offices, err := all(ctx, d.s, "read feature codes", scanOffice, "SELECT "+officeColumns+" FROM office"+w.text(), w.args...)
	if c == "" || len(offices) == 0 {
		distinct = []personal.Codes{{}}
	}
	for _, o := range offices {
		if !slices.ContainsFunc(distinct, func(codes personal.Codes) bool { return maps.Equal(codes, o.Codes) }) {
			distinct = append(distinct, o.Codes)
		}
	}
	return distinct, err
}

// personalLoader reads the rows that a scan has found.
type personalLoader func(ctx context.Context, s *Store, t personalTable, found []personalRow) ([]any, error)

func loader[T any](columns string, scan func(scanner) (T, error)) personalLoader {
	return func(ctx context.Context, s *Store, t personalTable, found []personalRow) (records []any, err error) {
		var keys [][]any
		for _, row := range found {
			keys = append(keys, row.key[:len(t.keyColumns())])
		}
		for condition, args := range s.dialect.manyRows.matchingTuples(t.keyColumns(), keys) {
			part, err := all(ctx, s, "export "+t.name, func(r scanner) (any, error) { return scan(r) },
				"SELECT "+columns+" FROM "+t.name+" WHERE "+condition+" ORDER BY "+strings.Join(t.keyColumns(), ", "), args...)
			if err != nil {
				return nil, err
			}
			records = append(records, part...)
		}
		return records, nil
	}
}

// onlyOwn leaves out what others have said about the subject.
func onlyOwn(load personalLoader) personalLoader {
	return func(ctx context.Context, s *Store, t personalTable, found []personalRow) ([]any, error) {
		return load(ctx, s, t, slices.DeleteFunc(found, func(row personalRow) bool { return !row.own }))
	}
}

func loadRecordings(ctx context.Context, s *Store, _ personalTable, found []personalRow) (records []any, err error) {
	for _, row := range found {
		r, segments, err := s.Recording(ctx, store.Scope{}, store.RecordingID(row.key[0].(string)))
		if err == nil {
			records = append(records, personal.Recording{Recording: r, Segments: segments, Stays: row.stays})
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
	}
	return records, nil
}
