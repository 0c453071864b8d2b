package api

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

const (
	personalDataTag = "Personal data"
	// Each erasure reads all rows of its customer, and leaves a tombstone. So all but operators have limits, which include dry runs.
	maxErasuresADay, maxRunningErasures = 100, 5
	// maxUses of each kind are named.
	maxUses = 100
)

// PersonalData exports and erases.
type PersonalData struct {
	Eraser *personal.Eraser
	Store  PersonalStore
}

// PersonalStore is a sqlstore.PersonalData.
type PersonalStore interface {
	Erasure(ctx context.Context, s store.Scope, id personal.ErasureID) (personal.Erasure, error)
	ListErasures(ctx context.Context, s store.Scope, p store.Page) ([]personal.Erasure, error)
	Uses(ctx context.Context, s personal.Subject, limit int) ([]personal.Use, error)
	FeatureCodes(ctx context.Context, c store.CustomerID) ([]personal.Codes, error)
	Export(ctx context.Context, s personal.Subject, until time.Time, write func(kind string, record any) error) error
}

type erasureResource struct {
	PersonalData
	subjects subjects
	now      func() time.Time
}

func registerErasures(s *server) {
	h := erasureResource{PersonalData: s.PersonalData, subjects: newSubjects(s), now: s.now}
	register(s, endpoint{method: http.MethodPost, path: "/erasures", id: "add-erasure", tag: personalDataTag,
		summary: "Erase the data of a number, a user or a customer",
		doc: "It runs in the background, and cannot be undone. Amounts and later calls are kept. " +
			"Usage records and traces that the operator still needs are deferred. " +
			"Only an operator or a reseller may erase a whole customer.",
		access: auth.Manager, status: http.StatusCreated,
		errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, h.add)
	register(s, endpoint{method: http.MethodGet, path: "/erasures", id: "list-erasures", tag: personalDataTag,
		summary: "List erasures", doc: "Customers and resellers see their own requests.", access: auth.Manager}, h.list)
	register(s, endpoint{method: http.MethodGet, path: "/erasures/{erasure}", id: "get-erasure", tag: personalDataTag,
		summary: "Show an erasure", access: auth.Manager, errors: []int{http.StatusNotFound}}, h.get)
	registerPersonalExport(s)
}

func erasureView(reader store.Scope, e personal.Erasure) v1.Erasure {
	v := v1.Erasure{ID: string(e.ID), Kind: string(e.Subject.Kind), CustomerID: string(e.Subject.Customer), DryRun: e.DryRun,
		State: string(e.State), RequestedAt: e.At, Until: e.Until, Records: e.Counts, Kept: e.Kept}
	for _, d := range e.Deferred {
		v.Deferred = append(v.Deferred, deferralView(reader, d))
	}
	return v
}

func deferralView(reader store.Scope, d personal.Deferral) v1.Deferral {
	v := v1.Deferral{Kind: strings.ReplaceAll(string(d.Kind), "_", "-")}
	if len(d.Holds) == 0 {
		v.Until = d.Until
	}
	if reader.CustomerID == "" {
		for _, id := range d.Holds {
			v.Holds = append(v.Holds, string(id))
		}
	}
	return v
}

func subjectUseView(u personal.Use) v1.SubjectUse {
	return v1.SubjectUse{Kind: u.Kind, Name: u.Name, CustomerID: string(u.Customer)}
}

func (h erasureResource) add(ctx context.Context, in *struct{ Body v1.NewErasure }) (*reply[v1.Erasure], error) {
	who := auth.CallerOf(ctx)
	subject, err := h.subjects.resolve(ctx, in.Body.Subject)
	if err != nil {
		return nil, err
	}
	if subject.Kind == personal.Customer && !who.Administers() {
		return nil, problem.New(http.StatusForbidden, "only an operator or a reseller may erase a whole customer; name a number or a user")
	}
	if err := h.checkLimits(ctx, who.Scope); err != nil {
		return nil, err
	}
	e, err := h.Eraser.Start(ctx, subject.Subject, who.Scope, in.Body.DryRun)
	if err != nil {
		return nil, err
	}
	setAuditObject(ctx, store.Object{Kind: "erasure", ID: string(e.ID)}, subject.Customer)
	changedOutsideStore(ctx, nil, map[string]any{"kind": subject.Kind, "dryRun": e.DryRun})
	return &reply[v1.Erasure]{erasureView(who.Scope, e)}, nil
}

func (h erasureResource) checkLimits(ctx context.Context, scope store.Scope) error {
	if scope.CustomerID == "" {
		return nil
	}
	latest, err := h.Store.ListErasures(ctx, scope, store.Page{Newest: true, Limit: maxErasuresADay})
	running := 0
	for _, e := range latest {
		if e.State == personal.Running {
			running++
		}
	}
	if running >= maxRunningErasures || len(latest) == maxErasuresADay && h.now().Sub(latest[len(latest)-1].At) < 24*time.Hour {
		return problem.New(http.StatusTooManyRequests, "you may run %d erasures and dry runs at once, and %d a day; try again later",
			maxRunningErasures, maxErasuresADay)
	}
	return err
}

func (h erasureResource) list(ctx context.Context, in *struct {
	Recent
	Paging
}) (*reply[v1.Page[v1.Erasure]], error) {
	page := in.page()
	page.Newest = in.Newest
	scope := auth.CallerOf(ctx).Scope
	rows, err := h.Store.ListErasures(ctx, scope, page)
	view := func(e personal.Erasure) v1.Erasure { return erasureView(scope, e) }
	return pageOf(page, rows, func(e personal.Erasure) string { return string(e.ID) }, view), err
}

func (h erasureResource) get(ctx context.Context, in *struct {
	Erasure string `path:"erasure" maxLength:"64" doc:"Id"`
}) (*reply[v1.Erasure], error) {
	scope := auth.CallerOf(ctx).Scope
	e, err := h.Store.Erasure(ctx, scope, personal.ErasureID(in.Erasure))
	out := &reply[v1.Erasure]{erasureView(scope, e)}
	if err != nil || e.State == personal.Running || !scope.Covers(e.Subject.Customer, "") { // a reseller may have lost the customer
		return out, err
	}
	uses, err := h.Store.Uses(ctx, e.Subject, maxUses)
	for _, u := range uses {
		out.Body.InUse = append(out.Body.InUse, subjectUseView(u))
	}
	return out, err
}
