package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const officeRecordColumns = "kind, customer_id, owner, id, value, version, expires_at"

func scanOfficeRecord(r scanner) (o store.OfficeRecord, err error) {
	err = r.Scan(&o.Kind, &o.Customer, &o.Owner, &o.ID, &o.Value, &o.Version, instant{&o.Expires})
	return o, err
}

func (s *Store) PutOfficeRecords(ctx context.Context, records []store.OfficeRecord) error {
	var values [][]any
	for _, r := range records {
		values = append(values, []any{r.Kind, r.Customer, r.Owner, r.ID, r.Value, r.Version, micros(r.Expires)})
	}
	const upsert = `ON CONFLICT (kind, customer_id, owner, id) DO UPDATE SET value = excluded.value, version = excluded.version,
		expires_at = excluded.expires_at WHERE office_record.version < excluded.version`
	return s.transact(ctx, "save the office state", func(q tx) error {
		q.later.insert("office_record", officeRecordColumns, upsert, values)
		return nil
	})
}

func (s *Store) ListOfficeRecords(ctx context.Context, after store.OfficeKey, limit int) ([]store.OfficeRecord, error) {
	query := fmt.Sprintf(`SELECT %s FROM office_record WHERE (kind, customer_id, owner, id) > ($1, $2, $3, $4)
		ORDER BY kind, customer_id, owner, id LIMIT %d`, officeRecordColumns, limit)
	return all(ctx, s, "read the office state", scanOfficeRecord, query, after.Kind, after.Customer, after.Owner, after.ID)
}

func (s *Store) ForgetOfficeRecords(ctx context.Context, before time.Time) error {
	return execute(ctx, s, "prune the office state",
		"DELETE FROM office_record WHERE expires_at > 0 AND expires_at < $1", micros(before))
}
