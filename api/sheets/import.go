package sheets

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Target receives an import.
type Target interface {
	Namer
	// Draft runs do, possibly several times, and saves the changes of the last run if that returns nil: see store.Draft.
	Draft(ctx context.Context, do func(context.Context, Draft) error) error
	// Warnings returns those about each of the views that a Draft has returned. Some views may be nil.
	Warnings(ctx context.Context, views []any) [][]string
}

// Draft runs the API's operations for one kind of object, without saving their changes yet.
type Draft interface {
	// Find returns the API's view of the object that a row describes, or nil if it does not exist.
	Find(ctx context.Context, row Row) (view any, err error)
	// Create and Update take the JSON body of a request, which has been validated. They return the API's view of the result.
	Create(ctx context.Context, key Key, body []byte) (view any, err error)
	Update(ctx context.Context, key Key, body []byte) (view any, err error)
	// TariffCurrency returns the currency of a tariff. Only imports of accounts call it.
	TariffCurrency(ctx context.Context, idOrName string) (string, error)
	// OwnsNumber reports whether an access number is that of an account's customer. Only imports of SIP users call it.
	OwnsNumber(ctx context.Context, account, number string) (bool, error)
	// Place resolves the name and realm of a row that has an account. Only imports of SIP users call it.
	Place(ctx context.Context, row Row) (Placement, error)
}

// Key identifies an object as the URL of a request would.
type Key struct {
	ID    string // or name
	Realm string // of a SIP user
}

// Importer imports spreadsheets of one kind.
type Importer struct {
	Kind   Kind
	Target Target
	// Create and Update are the schemas of the bodies that the methods of Draft take.
	Create, Update Schema
	// Users is the zero value for other kinds than SIPUsers.
	Users UserOptions
	// Customer is that of the contacts whose rows name none. It may be empty.
	Customer string
	// Realm is the node's.
	Realm string
	// NewPassword generates one for a SIP user.
	NewPassword func() string
	Mapping     Mapping
	// Country applies to telephone numbers without a country code.
	Country telephone.Country
	// Problem returns an error of the Target as the client would receive it, and whether it is an internal error.
	Problem func(error) (p huma.StatusError, internal bool)
}

// Import applies all rows of a file that Parser has read, or none. A dry run saves nothing, and reports rejected rows
// instead of returning an error for them.
func (im Importer) Import(ctx context.Context, tables []spreadsheet.Table, days spreadsheet.DayOrder, dryRun bool) (v1.Import, error) {
	p, err := im.newPlan(tables, days)
	if err != nil {
		return v1.Import{}, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	if err := im.compare(ctx, p); err != nil {
		return v1.Import{}, err
	}
	if err := im.apply(ctx, p, dryRun); err != nil {
		return v1.Import{}, err
	}
	if p.rejected() > 0 && !dryRun {
		return v1.Import{}, im.failure(p)
	}
	im.addWarnings(ctx, p)
	return im.report(p, dryRun), nil
}

// classify separates an error that rejects one row from an error that ends the import.
func (im Importer) classify(err error) (rejection, fatal error) {
	if err == nil {
		return nil, nil
	}
	if p, internal := im.Problem(err); internal || p.GetStatus() >= http.StatusInternalServerError || errors.Is(err, store.ErrRandomOnly) {
		return nil, err
	}
	return err, nil
}

// errDiscard ends a draft that must not be saved.
var errDiscard = errors.New("draft discarded")

// apply runs the requests of all rows on a draft and notes which fail. It saves the draft if no row is rejected.
func (im Importer) apply(ctx context.Context, p *plan, dryRun bool) error {
	requests := make([][]request, len(p.steps))
	for i, step := range p.steps {
		if step.invalid == nil && (len(step.body) > 0 || !step.exists()) {
			requests[i], step.invalid = im.requests(step)
		}
		if step.invalid == nil && step.verify != nil {
			requests[i] = append(requests[i], step.verify)
		}
	}
	releases := im.releases(p)
	err := im.Target.Draft(ctx, func(ctx context.Context, d Draft) (fatal error) {
		for _, release := range releases {
			_, err := im.classify(release(ctx, d)) // the row's own request meets the same rejection
			fatal = cmp.Or(fatal, err)
		}
		for i, step := range p.steps {
			err := ctx.Err()
			if err != nil {
				return err
			}
			for _, run := range requests[i] {
				if err = run(ctx, d); err != nil {
					break
				}
			}
			step.failed, err = im.classify(err)
			fatal = cmp.Or(fatal, err)
		}
		if fatal == nil && (dryRun || p.rejected() > 0) {
			return errDiscard
		}
		return fatal
	})
	if errors.Is(err, errDiscard) {
		return nil
	}
	return err
}

// releases returns the requests that clear the kind's swappable field in each object whose value another row takes.
func (im Importer) releases(p *plan) (list []request) {
	field, taken := im.Kind.swappable, map[string]bool{}
	for _, step := range p.steps {
		if value, _ := step.body[field].(string); value != "" {
			taken[value] = true
		}
	}
	for _, step := range p.steps {
		if _, changes := step.body[field]; !changes || !step.exists() || step.invalid != nil {
			continue
		}
		if old, _ := objectOf(step.stored)[field].(string); taken[old] {
			list = append(list, step.request(Draft.Update, im.Update, step.key, object{field: ""}))
		}
	}
	return list
}

// request is an operation with its arguments. It may run more than once.
type request func(context.Context, Draft) error

// request validates a body once. The request for an invalid body returns the validation error.
func (s *step) request(operation func(Draft, context.Context, Key, []byte) (any, error), schema Schema, key Key, body object) request {
	text, err := schema.encode(body)
	if err != nil {
		return func(context.Context, Draft) error { return err }
	}
	return func(ctx context.Context, d Draft) (err error) {
		s.result, err = operation(d, ctx, key, text)
		return err
	}
}

// requests returns the requests that apply a row. Fields that Create does not take are set by an Update that follows it.
func (im Importer) requests(step *step) ([]request, error) {
	if step.exists() {
		return []request{step.request(Draft.Update, im.Update, step.key, step.body)}, nil
	}
	if heading := im.missingColumn(step); heading != "" {
		return nil, problem.New(http.StatusUnprocessableEntity, "the %s is missing, which a new %s needs", heading, im.Kind.singular)
	}
	create, update := object{}, object{}
	for name, v := range step.body {
		if im.Create.has(name) {
			create[name] = v
		} else if name != im.Kind.columns[0].body { // the name is in the key
			update[name] = v
		}
	}
	list := []request{step.request(Draft.Create, im.Create, Key{ID: step.Name()}, create)}
	if len(update) > 0 {
		list = append(list, step.request(Draft.Update, im.Update, Key{ID: step.Name(), Realm: step.Cell("realm")}, update))
	}
	return list, nil
}

// missingColumn returns the heading of a value that a new object requires and the row lacks, if there is one.
func (im Importer) missingColumn(step *step) string {
	for _, name := range im.Create.body.Required {
		for _, c := range im.Kind.columns {
			if _, given := step.body[name]; !given && strings.Split(c.body, ".")[0] == name {
				return c.heading
			}
		}
	}
	return ""
}
