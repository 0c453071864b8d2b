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

// entity is a kind of thing whose changes copies follow: the name of its table.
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

// changed notes that something was made, changed or removed, in the transaction that
// does it. What stays reserve and cost is not noted: that changes all the time, and
// copies look for them from time to time. With details, only some rows of that name have
// changed ([part]); nodes of the version before take it for all.
func changed[ID ~string](ctx context.Context, q querier, e entity, name ID, details ...string) error {
	row := noteRow(e, name, details...)
	if t, ok := q.(tx); ok {
		t.edits.note(e, string(name))
		t.later.insert("change", noteColumns, "", [][]any{row})
		return nil
	}
	_, err := insert(ctx, q, "change", noteColumns, "", row...)
	return err
}

// noted is changed for what a statement has done, if it went well and did something.
func noted[ID ~string](ctx context.Context, q querier, e entity, name ID, n int64, err error, details ...string) error {
	if err != nil || n == 0 {
		return err
	}
	return changed(ctx, q, e, name, details...)
}

// forgetAtOnce is how many notes one transaction removes: few enough that it does not
// stand in the way of those who make new ones.
const forgetAtOnce = 1000

// ForgetChanges removes notes of changes from before t, some of them at a time, and says
// how many: ask again until none is left. Copies that have not been refreshed since then
// have to be made anew. It also removes expired revisions.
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
