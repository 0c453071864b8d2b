package sqlstore

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store/revision"
)

// entity names a table whose changes replicas follow.
type entity string

const (
	customers     entity = "customer"
	tariffs       entity = "tariff"
	rates         entity = "rate"    // of a tariff
	products      entity = "product" // with its services
	accounts      entity = "account"
	sipUsers      entity = "sip_user" // of a user name, in all realms
	rooms         entity = "room"     // with its codes
	accessNumbers entity = "access_number"
	applications  entity = "application"
	offices       entity = "office" // of a customer
	groups        entity = "call_group"
	callLinks     entity = "call_link"
	callRules     entity = "call_rule"
	apiTokens     entity = "api_token"
	prompts       entity = "customer_prompt"
	brands        entity = "brand"          // of a customer, or of the operator
	callbacks     entity = "callback_phone" // all entries of a number
)

const noteColumns = "at, id, entity, name, detail"

func noteRow[ID ~string](e entity, name ID, details ...string) []any {
	return []any{micros(fault.Clock().Now()), uuid.NewString(), e, name, strings.Join(details, " ")}
}

// changed adds a creation, update or removal to the change log, in its transaction. Reservations and charges are too frequent to log;
// replicas poll for them. details narrow the change to some rows of that name ([part]); the previous release ignores them.
func changed[ID ~string](q tx, e entity, name ID, details ...string) {
	q.edits.note(e, string(name))
	q.later.insert("change", noteColumns, "", [][]any{noteRow(e, name, details...)})
}

// auditAndNote adds a change to the audit trail (see auditChange), and to the change log.
func auditAndNote[ID ~string](ctx context.Context, q tx, before, after any, e entity, name ID, details ...string) error {
	if err := auditChange(ctx, q, before, after); err != nil {
		return err
	}
	changed(q, e, name, details...)
	return nil
}

// changeRows runs a statement that returns the ids of the rows that it changes, and adds them to the change log.
func changeRows(ctx context.Context, q tx, e entity, statement string, args ...any) error {
	ids, err := rows(ctx, q, scanValue[string], statement, args...)
	if err != nil {
		return err
	}
	for _, id := range ids {
		changed(q, e, id)
	}
	return nil
}

// deleteRow removes a row, and audits and logs that. The statement deletes it, and returns the columns that scan reads.
func deleteRow[T any, ID ~string](ctx context.Context, s *Store, what string, e entity, id ID, scan func(scanner) (T, error),
	statement string, args ...any) error {
	return s.transact(ctx, what, func(q tx) error {
		q.watch(ctx, e, "id", id)
		old, err := scan(queryRow(ctx, q, statement, args...))
		if err != nil {
			return q.gone(err)
		}
		return auditAndNote(ctx, q, old, nil, e, id)
	})
}

// noted calls changed if a statement has succeeded and affected rows.
func noted[ID ~string](q tx, e entity, name ID, n int64, err error) error {
	if err == nil && n > 0 {
		changed(q, e, name)
	}
	return err
}

// forgetAtOnce bounds the change log entries that one transaction deletes, so that it does not block writers.
const forgetAtOnce = 1000

// ForgetChanges deletes some change log entries from before t, and returns how many; repeat it until none is left. Replicas older than t
// then need a full refresh. It also removes expired revisions.
func (s *Store) ForgetChanges(ctx context.Context, t time.Time) (forgotten int, err error) {
	err = s.transact(ctx, fmt.Sprint("prune the change log before ", t.UTC()), func(q tx) error {
		r, err := q.ExecContext(ctx, "DELETE FROM change WHERE (at, id) IN (SELECT at, id FROM change WHERE at < $1 ORDER BY at LIMIT $2)", micros(t), forgetAtOnce)
		if err != nil {
			return err
		}
		n, err := r.RowsAffected()
		forgotten = int(n)
		q.later.exec("DELETE FROM revision WHERE id IN (SELECT id FROM revision WHERE at < $1 ORDER BY at LIMIT $2)",
			micros(t.Add(-revision.Lifetime)), forgetAtOnce)
		return err
	})
	return forgotten, err
}
