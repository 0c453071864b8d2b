package contract

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var officeRecordTests = []test{
	{"the highest version of an office record is kept until it expires", func(f *fixture) {
		record := func(id, value string, version int64, expires time.Time) store.OfficeRecord {
			key := store.OfficeKey{Kind: "note", Customer: f.customer.ID, Owner: "bob", ID: id}
			return store.OfficeRecord{OfficeKey: key, Value: value, Version: version, Expires: expires}
		}
		kept, deleted := record("", `"new"`, 2, time.Time{}), record("b", "", 5, t0)
		f.must(f.s.PutOfficeRecords(f.Context(), []store.OfficeRecord{kept, record("b", `"old"`, 4, time.Time{})}))
		f.must(f.s.PutOfficeRecords(f.Context(), []store.OfficeRecord{record("", `"old"`, 1, t0), deleted}))
		expect := func(after store.OfficeKey, limit int, want ...store.OfficeRecord) {
			f.Helper()
			got, err := f.s.ListOfficeRecords(f.Context(), after, limit)
			f.must(err)
			if !slices.Equal(got, want) {
				f.Errorf("got %v, want %v", got, want)
			}
		}
		expect(store.OfficeKey{}, 1, kept)
		expect(kept.OfficeKey, 10, deleted)
		f.must(f.s.ForgetOfficeRecords(f.Context(), t0.Add(time.Second)))
		expect(store.OfficeKey{}, 10, kept)
	}},
}
