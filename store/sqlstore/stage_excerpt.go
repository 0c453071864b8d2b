package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// Excerpt selects the rows of a [Stage], so that its cost follows the job and not the size of the cluster. Rows that belong to no
// customer are always copied. Only those and the rows of the selected customers may be changed.
type Excerpt struct {
	AllCustomers bool
	Customers    []store.CustomerID
	// AllAccounts adds the other customers and their accounts, which decide whether a tariff or a product is in use, and may
	// present a number.
	AllAccounts bool
	// AllRooms adds the other customers' rooms and numbers, which decide whether a common number is in use.
	AllRooms bool
	// RatesAfter adds the rates that begin after a time, unless it is zero. Rates that have begun never change, and are not copied.
	RatesAfter time.Time
	// SharedCodes adds other customers' access codes on common numbers, which a new code must avoid.
	SharedCodes   bool
	Sounds, Logos bool
	// These are unique in the cluster. The rows that have them are added, so that a conflict shows before the commit.
	Accounts, Numbers, Emails, Domains []string
	Users                              []store.SIPUser
	PBXHosts                           []string
}

// Conditions in which ? stands for the ids of the selected customers.
const (
	ofCustomers      = "customer_id IN ?"
	ofThemOrOperator = "customer_id IN ? OR customer_id = '' OR customer_id IS NULL"
	ofTheirRooms     = "room_id IN (SELECT id FROM room WHERE customer_id IN ?)"
	everyRow         = "1 = 1"
)

// stagedRows has the condition for each of the revisedTables that a stage copies and commits.
var stagedRows = map[string]string{
	"tariff": everyRow, "tariff_rate": everyRow, "product": everyRow, "product_service": everyRow, "carrier": everyRow, "route": everyRow,
	"call_rule": everyRow, "push_gateway": everyRow, holdTable: everyRow,

	"account": ofCustomers, "room": ofCustomers, "application": ofCustomers, "call_group": ofCustomers, "office": ofCustomers,
	"call_link": ofCustomers, "customer_callback_phone": ofCustomers, "customer_prompt": ofCustomers, "webhook": ofCustomers,
	"contact": ofCustomers, "blocked_caller": ofCustomers,

	"access_number": ofThemOrOperator, "person": ofThemOrOperator, "api_token": ofThemOrOperator, "brand": ofThemOrOperator,
	"brand_logo": ofThemOrOperator, "retention": ofThemOrOperator,

	"customer":       "id IN ?",
	"callback_phone": everyRow, // a number is granted to only one customer
	"sip_user":       "account_id IN (SELECT id FROM account WHERE customer_id IN ?)",
	"room_code":      ofTheirRooms,
	roomOwners:       "person_id IN (SELECT id FROM person WHERE customer_id IN ?)",
	"prompt_sound":   "prompt_id IN (SELECT id FROM customer_prompt WHERE customer_id IN ?)",
}

func stagedTables() []*revisedTable {
	return slices.DeleteFunc(slices.Clone(revisedTables), func(t *revisedTable) bool { return stagedRows[t.name] == "" })
}

// excerptTables adds the tables that are only read. An active conference keeps its room from being removed, and follows a new schedule.
// Earlier guesses decide whether a customer may choose access codes. The table once has the marks of earlier commits.
func excerptTables() []*revisedTable {
	return append(stagedTables(), &revisedTable{name: "conference", columns: conferenceColumns}, marks,
		&revisedTable{name: "code_guess", columns: "customer_id, code_space, code, at", key: "customer_id, code_space, code"})
}

// condition returns that of a table's rows. It is empty if none are copied.
func (e Excerpt) condition(table string) (condition string, args []any) {
	condition = cmp.Or(stagedRows[table], ofCustomers)
	switch {
	case table == "prompt_sound" && !e.Sounds, table == "brand_logo" && !e.Logos, table == "tariff_rate" && e.RatesAfter.IsZero():
		return "", nil
	case table == "tariff_rate":
		return "begins_at > $1", []any{micros(e.RatesAfter)}
	case table == "once":
		return everyRow, nil
	case table == "conference":
		return "ended_at = 0", nil
	case condition == everyRow, e.AllCustomers, len(e.Customers) > keysAtOnce, e.AllAccounts && (table == "customer" || table == "account"):
		return everyRow, nil
	case e.AllRooms && (table == "room" || table == "access_number"):
		return everyRow, nil
	case table == "access_number" && e.SharedCodes:
		condition += " OR code_space IN (SELECT code_space FROM access_number WHERE " + ofCustomers + ")"
	case table == "room_code" && e.SharedCodes:
		condition += " OR code_space IN (SELECT code_space FROM access_number WHERE " + ofThemOrOperator + ")"
	}
	list, args := among("", append([]store.CustomerID{"none"}, e.Customers...)) // SQL has no empty list
	return strings.ReplaceAll(condition, " IN ?", list), args
}

// claims returns the columns and the unique values by which further rows of a table are copied.
func (e Excerpt) claims(table string) (columns []string, tuples [][]any) {
	each := func(column string, values []string) {
		columns = []string{column}
		for _, value := range values {
			tuples = append(tuples, clean([]any{value}))
		}
	}
	switch table {
	case "customer":
		each("sip_domain", e.Domains)
	case "account":
		each("name", e.Accounts)
	case "access_number":
		each("number", e.Numbers)
	case "person":
		each("email", e.Emails)
	case "sip_user":
		columns = []string{"realm", "username"}
		for _, u := range e.Users {
			tuples = append(tuples, clean([]any{u.Realm, u.Username}))
		}
	}
	return columns, tuples
}

// maxExcerpt bounds the memory of a stage's rows.
const maxExcerpt = 512 << 20

var errExcerptSize = fmt.Errorf("%w request: these customers have more than %d MiB of settings and sounds; take fewer at a time",
	store.ErrInvalid, maxExcerpt>>20)

// readExcerpt returns the rows by table and address.
func (s *Store) readExcerpt(ctx context.Context, e Excerpt) (copied map[string]map[string]revision.Row, err error) {
	size := 0
	err = s.readAtOnce(ctx, "read the configuration", func(p *pipeline) {
		copied, size = map[string]map[string]revision.Row{}, 0
		for _, t := range excerptTables() {
			copied[t.name] = map[string]revision.Row{}
			keep := func(address string, row revision.Row) {
				size += sizeOf(row)
				if size <= maxExcerpt {
					copied[t.name][address] = row
				}
			}
			condition, args := e.condition(t.name)
			if condition != "" {
				t.currentShape().where(p, condition, args, keep)
			}
			if columns, tuples := e.claims(t.name); condition != everyRow {
				t.currentShape().each(p, columns, tuples, "", keep)
			}
			if t.name == "sip_user" && condition != everyRow {
				for _, column := range pbxHostColumns {
					t.currentShape().each(p, []string{column}, hostTuples(e.PBXHosts), "", keep)
				}
			}
		}
	})
	if size > maxExcerpt {
		return nil, errExcerptSize
	}
	return copied, err
}

func sizeOf(row revision.Row) int {
	size := rowSize
	for _, value := range row {
		text, _ := value.(string)
		size += len(text)
	}
	return size
}

// readAtOnce is readAll for queries that share a snapshot.
func (s *Store) readAtOnce(ctx context.Context, what string, build func(*pipeline)) error {
	queries := func() *pipeline {
		p := s.newPipeline()
		build(p)
		return p
	}
	if s.dialect.pipelines {
		return s.transactAt(ctx, repeatableRead, what, func(q tx) error { return q.run(ctx, queries()) })
	}
	return s.wrap(what, s.snapshot(ctx, false, func(q querier) error { return queries().runOn(ctx, q) }))
}
